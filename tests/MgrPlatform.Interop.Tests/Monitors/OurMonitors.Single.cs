using System.Diagnostics;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>mgrp managers that differ from each other or fail to start.</summary>
internal sealed partial class OurMonitors
{
    /// <summary>The files that a monitor has in its memory, as the kernel names them.</summary>
    public IEnumerable<string> FilesMappedBy(string monitor) =>
        File.ReadLines($"/proc/{_monitors[monitor].Id}/maps")
            .Select(static line => line[(line.LastIndexOf("  ", StringComparison.Ordinal) + 2)..]);

    /// <summary>One that sees only the plugins of a folder of its own.</summary>
    /// <param name="more">More words for <c>mgr run</c>.</param>
    public async Task<Process> StartOwnManagerAsync(string name, string plugins, params string[] more)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Folder, $"ours.{name}")).FullName;
        var keyring = Path.Combine(folder, "keyring");
        await AskAsync(
            "auth", "get-or-create", $"mgr.{name}", "mon", "allow profile mgr", "osd", "allow *", "mds", "allow *", "-o", keyring);
        var process = _log.Start(
            MgrpProgram.StartInfo(Assembly, [
                "mgr", "run", "--id", name, "-c", Conf, "-k", keyring, "--state", Path.Combine(folder, "state"),
                "--plugin-path", plugins, .. more,
            ]),
            $"mgr.{name}");
        _others.Add(process);
        return process;
    }
}
