using System.Diagnostics;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Commands;

/// <summary>Programs of a release: its official tool, called many times one after the other, and Python with its libraries.</summary>
internal static class ToolBatch
{
    public static string Asset(string name) => Path.Combine(AppContext.BaseDirectory, "commands", name);

    public static async Task<IReadOnlyList<CephRun>> RunAsync(
        CephInstallation tool, string conf, IReadOnlyList<IReadOnlyList<string>> calls, CancellationToken cancellationToken)
    {
        List<CephRun> runs = [];
        foreach (var words in calls)
        {
            runs.Add(await CephCli.RunAsync(tool, conf, ["--connect-timeout", "60", .. words], default, cancellationToken));
        }

        return runs;
    }

    public static Task<CephRun> PythonAsync(
        CephInstallation tool,
        string program,
        IEnumerable<string> arguments,
        ReadOnlyMemory<byte> input,
        CancellationToken cancellationToken)
    {
        string[] words = ["/usr/bin/python3", "-c", program, .. arguments];
        return CephRun.RunAsync(
            tool.IsChroot ? new ProcessStartInfo("chroot", [tool.Root, .. words]) : new ProcessStartInfo(words[0], words[1..]), input,
            cancellationToken);
    }
}
