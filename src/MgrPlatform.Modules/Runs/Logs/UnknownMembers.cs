using System.Text.Json;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Data.Basics;
using Microsoft.Extensions.Logging;
using static MgrPlatform.Modules.Data.Basics.MemberNames;

namespace MgrPlatform.Modules.Runs.Logs;

/// <summary>
/// Logs each member of a module's messages that the protocol does not define, once. A misspelling is a warning, which fails
/// <c>module check</c>. Any other member may come from a newer SDK, and is only noted.
/// </summary>
internal sealed class UnknownMembers(ModuleLog log)
{
    private const int MaxReported = 100;

    private readonly Lock _lock = new();
    private readonly HashSet<string> _reported = [];

    public void CheckParameters(string method, JsonElement json) => MessageShape.Find($"{method}.params")?.FindUnknown(json, Report);

    public void CheckResult(string method, JsonElement json) => MessageShape.Find($"{method}.result")?.FindUnknown(json, Report);

    public void Note(IEnumerable<string> messages)
    {
        foreach (var message in messages.Where(IsNew))
        {
            log.Write(LogLevel.Information, ModuleLog.ProtocolSource, message);
        }
    }

    private void Report(MessageShape owner, string name)
    {
        var message = $"{owner.Path} has the unknown member '{ModuleText.OneLine(ModuleText.Cut(log.Mask(name), MaxLength))}'";
        if (!IsNew(message))
        {
            return;
        }

        var (level, advice) = owner.Names.FirstOrDefault(valid => IsNear(Normalize(valid), Normalize(name))) is { } meant
            ? (LogLevel.Warning, $"did you mean '{meant}'?")
            : (LogLevel.Information, $"valid members: {string.Join(", ", owner.Names.DefaultIfEmpty("none"))}");
        log.Write(level, ModuleLog.ProtocolSource, $"{message}; {advice}");
    }

    private bool IsNew(string message)
    {
        lock (_lock)
        {
            return _reported.Count < MaxReported && _reported.Add(message);
        }
    }
}
