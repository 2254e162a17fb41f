using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>Keeps the state that a run has exported in a reload, until the run that opens next imports it. Thread-safe.</summary>
internal sealed class StateHandOver(ModuleLog log, TimeProvider time)
{
    private const int MaxStateSize = 128 << 20;

    /// <summary>For a runner that takes no large messages. Its line also has to hold the request around the state.</summary>
    private const int MaxInlineSize = 8 << 20;

    private byte[]? _state;

    /// <param name="shutdownResult">The predecessor's response to <c>shutdown</c>; null when it gave none.</param>
    public void Keep(JsonElement? shutdownResult) =>
        Volatile.Write(ref _state, FindState(shutdownResult) is { } state ? JsonMarshal.GetRawUtf8Value(state).ToArray() : null);

    public void Discard() => Volatile.Write(ref _state, null);

    /// <returns>False if there is no state for this run.</returns>
    public async Task<bool> ImportAsync(ModuleRun successor)
    {
        if (Interlocked.Exchange(ref _state, null) is not { } state || !successor.Declarations.ImportsState)
        {
            return false;
        }

        if (state.Length > MaxInlineSize && !successor.Runner.TakesLargeMessages)
        {
            WarnOfSize(MaxInlineSize);
            return false;
        }

        if (await SendAsync(successor, state) is { } problem)
        {
            // The commands that wait must not reach a module with half of its state.
            successor.Runner.Kill(ModuleText.OneLine(problem));
            await successor.Runner.Ended;
        }

        return true;
    }

    private JsonElement? FindState(JsonElement? shutdownResult)
    {
        if (shutdownResult is not { ValueKind: JsonValueKind.Object } result)
        {
            log.Write(LogLevel.Warning, ModuleLog.HostSource, "the new code starts without state, because the old code did not export it");
            return null;
        }

        if (!result.TryGetProperty("state", out var state) || state.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        if (JsonMarshal.GetRawUtf8Value(state).Length > MaxStateSize)
        {
            WarnOfSize(MaxStateSize);
            return null;
        }

        return state;
    }

    private void WarnOfSize(int limit) => log.Write(
        LogLevel.Warning,
        ModuleLog.HostSource,
        $"the new code starts without state, because the exported state is larger than {limit >> 20} MiB");

    /// <returns>Why the successor must not continue; null when it has the state or has exited.</returns>
    private async Task<string?> SendAsync(ModuleRun successor, byte[] state)
    {
        var timeout = successor.IsDebugged ? Timeout.InfiniteTimeSpan : successor.Plugin.Limits.StartTimeout;
        try
        {
            var call = successor.Runner.Begin("import_state", writer =>
            {
                writer.WritePropertyName("state");
                writer.WriteRawValue(state, skipInputValidation: true);
            });
            await call.Reply.WaitAsync(timeout, time);
            return null;
        }
        catch (TimeoutException)
        {
            await successor.LogStacksBeforeKillAsync("importing the previous state timed out");
            return $"it did not import the previous state within {timeout.TotalSeconds:0.#} s";
        }
        catch (ModuleCallException error)
        {
            log.Write(LogLevel.Error, ModuleLog.HostSource, error.Traceback ?? error.Message);
            return $"importing the previous state failed: {error.Message}";
        }
        catch (RpcException)
        {
            return null;
        }
    }
}
