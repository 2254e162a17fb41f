using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Settings;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Reports;

/// <summary>Keeps one module's <see cref="HealthRecord"/> current. Each write is a commit of the monitors, so they are paced.</summary>
/// <remarks>It compares with the stored text, and so also repairs a late write of a replaced manager. Not thread-safe.</remarks>
internal sealed partial class HealthWriter(HostEnvironment env, string module)
{
    private static readonly TimeSpan ChangeInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    /// <summary>Many checks have a number in their text that changes all the time.</summary>
    private static readonly TimeSpan TextInterval = TimeSpan.FromMinutes(1);

    private ImmutableArray<RaisedCheck> _encoded = [];
    private string? _text;
    private Task<Attempt?> _last = Task.FromResult<Attempt?>(null);

    public string? StoredText => env.Backend.Store.GetValueOrDefault(Key);

    private string Key => HealthRecord.Records.Prefix + module;

    /// <summary>Everything but the texts.</summary>
    public static string OutlineOf(ImmutableArray<RaisedCheck> checks) =>
        string.Join('\n', checks.Select(static raised => $"{raised.Code} {raised.Check.Severity} {string.Join(' ', raised.Schedules)}"));

    /// <summary>Starts a write if one is needed and due.</summary>
    /// <returns>Whether the store has these checks.</returns>
    public bool Follow(ImmutableArray<RaisedCheck> checks, CancellationToken cancellationToken)
    {
        if (!_last.IsCompleted)
        {
            return false;
        }

        var text = TextOf(checks);
        if (text == StoredText)
        {
            return true;
        }

        var outline = OutlineOf(checks);
        if (!_last.IsCompletedSuccessfully || _last.Result is not { } last || env.Clock() - last.At >= last.IntervalBefore(outline))
        {
            _last = WriteAsync(text, outline, cancellationToken);
        }

        return false;
    }

    /// <summary>Stores what is still unwritten when the host stops.</summary>
    public Task FlushAsync(ImmutableArray<RaisedCheck> checks, CancellationToken cancellationToken) =>
        TextOf(checks) is var text && text != StoredText && (!_last.IsCompletedSuccessfully || _last.Result is not { IsStored: true } last
            || last.Text != text)
            ? _last = WriteAsync(text, OutlineOf(checks), cancellationToken)
            : Task.CompletedTask;

    private string? TextOf(ImmutableArray<RaisedCheck> checks)
    {
        if (checks != _encoded)
        {
            (_encoded, _text) = (checks, HealthRecord.Encode(checks));
        }

        return _text;
    }

    // A sidecar's store writes a file, which the host's loop must not wait for.
    private Task<Attempt?> WriteAsync(string? text, string outline, CancellationToken cancellationToken)
    {
        var hasFailed = _last is { IsCompletedSuccessfully: true, Result.IsStored: false };
        return Task.Run<Attempt?>(
            async () =>
            {
                try
                {
                    await env.Backend.SetStoreAsync(Key, text, cancellationToken);
                    return new Attempt(text, outline, env.Clock(), IsStored: true);
                }
                catch (Exception error) when (error is CommandException or ModuleCallException or IOException)
                {
                    if (!hasFailed)
                    {
                        NotStored(env.Logger, module, error.Message);
                    }

                    return new Attempt(text, outline, env.Clock(), IsStored: false);
                }
            },
            cancellationToken);
    }

    [LoggerMessage(
        EventId = 4095,
        Level = LogLevel.Warning,
        Message = "Module {Module}: its health checks could not be stored for the next manager: {Reason}")]
    private static partial void NotStored(ILogger logger, string module, string reason);

    private sealed record Attempt(string? Text, string Outline, TimeSpan At, bool IsStored)
    {
        public TimeSpan IntervalBefore(string outline) => !IsStored ? RetryInterval : outline == Outline ? TextInterval : ChangeInterval;
    }
}
