using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Pg;

namespace MgrPlatform.Manager.Term;

/// <summary>
/// Writes the PG map summary to the cluster log, where operators can find when a problem began. ceph-mgr writes it with every report, mgrp
/// only when it changes.
/// </summary>
/// <param name="write">A line for the cluster log, at the level debug.</param>
internal sealed class MapLog(Action<string> write)
{
    private string _last = "";
    private object? _content;

    public void Follow(PgMapSnapshot map)
    {
        if (_content == map.ContentToken)
        {
            return;
        }

        _content = map.ContentToken;
        var line = PgCommands.BriefLine(map);
        if (line != _last)
        {
            _last = line;
            write($"pgmap v{map.Version}: {line}");
        }
    }
}
