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

    public void Follow(PgMapSnapshot map)
    {
        var line = PgCommands.BriefLine(map);
        if (line != _last)
        {
            _last = line;
            write($"pgmap v{map.Version}: {line}");
        }
    }
}
