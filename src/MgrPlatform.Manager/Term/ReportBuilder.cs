using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Service;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using ModuleHealthCheck = MgrPlatform.Modules.Data.Backend.HealthCheck;
using ModuleSeverity = MgrPlatform.Modules.Data.Backend.HealthSeverity;
using WireHealthCheck = MgrPlatform.Wire.Maps.Health.HealthCheck;
using WireProgress = MgrPlatform.Wire.Maps.Health.ProgressEvent;
using WireSeverity = MgrPlatform.Wire.Maps.Health.HealthSeverity;

namespace MgrPlatform.Manager.Term;

/// <summary>
/// Builds the report that the active manager sends to the monitors every two seconds. A monitor aborts on a malformed report, so each is
/// decoded again first and is not sent unless it round-trips.
/// </summary>
internal static class ReportBuilder
{
    /// <param name="pgChecks">The health checks of the PGs.</param>
    /// <param name="digest">Proved by its own guard.</param>
    /// <param name="problem">Why it must not be sent; empty when it may.</param>
    public static MMonMgrReport Build(
        ulong gid,
        ImmutableSortedDictionary<string, ModuleHealthCheck> checks,
        IReadOnlyDictionary<string, WireHealthCheck> pgChecks,
        ServiceMap? services,
        IReadOnlyDictionary<string, WireProgress> progress,
        ReadOnlyMemory<byte> digest,
        out string problem)
    {
        var report = new MMonMgrReport
        {
            Gid = gid,
            HealthChecks = new HealthCheckMap(Merge(checks, pgChecks)),
            ServiceMap = services,
            ProgressEvents = progress,
            Data = digest,
        };
        problem = digest.IsEmpty ? "it has no digest" : Reread(report);
        return report;
    }

    private static SortedDictionary<string, WireHealthCheck> Merge(
        ImmutableSortedDictionary<string, ModuleHealthCheck> checks, IReadOnlyDictionary<string, WireHealthCheck> pgChecks)
    {
        var all = new SortedDictionary<string, WireHealthCheck>(StringComparer.Ordinal);
        foreach (var (code, check) in checks)
        {
            all[ControlCharacters.Replace(code)] = Printable(Convert(check));
        }

        foreach (var (code, check) in pgChecks)
        {
            all[ControlCharacters.Replace(code)] = Printable(check);
        }

        return all;
    }

    // The texts quote modules, OSD alerts and pool names, and the monitors print them as they are.
    private static WireHealthCheck Printable(WireHealthCheck check) => check with
    {
        Summary = ControlCharacters.Replace(check.Summary),
        Detail = [.. check.Detail.Select(ControlCharacters.ReplaceForLog)],
    };

    private static WireHealthCheck Convert(ModuleHealthCheck check) => new(
        check.Severity == ModuleSeverity.Error ? WireSeverity.Error : WireSeverity.Warning, check.Summary, check.Detail, check.Count);

    private static string Reread(MMonMgrReport report)
    {
        var front = MessageCodec.EncodeFront(report);
        try
        {
            var kind = MMonMgrReport.KindOf;
            var again = MessageCodec.Decode(kind.Type, kind.Version, kind.OldestReader, front);
            return MessageCodec.EncodeFront(again).AsSpan().SequenceEqual(front) ? "" : "the decoded report differs from the encoded one";
        }
        catch (WireFormatException error)
        {
            return error.Message;
        }
    }
}
