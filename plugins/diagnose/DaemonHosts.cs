using System.Text.RegularExpressions;
using MgrPlatform.Plugins.Diagnose.Monitors;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>Groups the daemons that an unexplained health check names by host, because a common host is often the cause.</summary>
internal static partial class DaemonHosts
{
    public static async Task FindAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        foreach (var code in diagnosis.Unexplained.Select(static symptom => symptom.Id).Distinct())
        {
            var text = string.Join('\n', [diagnosis.Health?.Checks.GetValueOrDefault(code)?.Summary.Message, .. diagnosis.DetailsOf(code)]);
            foreach (var daemon in Daemon().Matches(text).Select(static match => match.Value).Distinct())
            {
                var (type, id) = (daemon[..3], daemon[4..]);
                var metadata = type == "osd"
                    ? (await cluster.FindAsync("osd_metadata")).At(id)
                    : await cluster.Host.GetMetadataAsync(type, id, cluster.CancellationToken);
                if (metadata?.Text("hostname") is { Length: > 0 } host)
                {
                    diagnosis.Daemons.Add((code, host, daemon));
                }
            }
        }
    }

    [GeneratedRegex(@"\b(osd\.\d+|(mon|mgr|mds)(\.[\w-]+)+)")]
    private static partial Regex Daemon();
}
