using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Data.Basics.CallParameters;
using Writes = System.Collections.Generic.Dictionary<string, string?>;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>A run's calls for its store: single writes and transactions.</summary>
internal sealed class StoreCalls(HostEnvironment env, StoreWriter writer, TransactionLocks locks, TransactionWaits waits) : IHostFeature
{
    private const int MaxTransactionKeys = 1000;
    private const int MaxTransactionBytes = 1 << 20;

    /// <summary>For a module whose commands have no deadline. Its other transactions must not wait forever.</summary>
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    public void Register(FeatureRegistry registry)
    {
        registry.Calls.AddPlanned("set_store", CallEffect.OwnData, NeedsKey, PlanWrite);
        registry.Calls.AddPlanned("begin_transaction", CallEffect.OwnData, Needs.Nothing, PlanBegin);
        registry.Calls.AddPlanned<Writes>("end_transaction", CallEffect.OwnData, EndAsync, NeedsKeys, PlanCommit);
        registry.RunEnded += locks.Abort;
    }

    private static string CheckKey(string key) => key.Length is > 0 and <= 512
        ? key
        : throw new ModuleCallException(-Errno.Invalid, "a key must have 1 to 512 characters");

    private static ModuleCallException TooLarge(int errno, string key, string? value) => new(
        errno,
        $"the value of '{key}' is too long: it has {StoreWriter.SizeOf(value)} bytes, "
        + "and the default limit is 64 KiB; split it over several keys");

    private static Writes ReadWrites(JsonElement given)
    {
        if (given.ValueKind != JsonValueKind.Object
            || given.EnumerateObject().Any(static write => write.Value.ValueKind is not (JsonValueKind.String or JsonValueKind.Null)))
        {
            throw new ModuleCallException(-Errno.Invalid, "'writes' must be an object whose values are strings or null");
        }

        Writes writes = new(StringComparer.Ordinal);
        foreach (var write in given.EnumerateObject())
        {
            writes[CheckKey(write.Name)] = write.Value.GetString();
        }

        var bytes = writes.Values.Sum(static value => (long)StoreWriter.SizeOf(value));
        return writes.Count <= MaxTransactionKeys && bytes <= MaxTransactionBytes ? writes : throw new ModuleCallException(
            -Errno.TooLong,
            $"nothing was stored, because the transaction writes {writes.Count} keys with {bytes} bytes of values; "
                + $"the limits are {MaxTransactionKeys} keys and {MaxTransactionBytes >> 20} MiB");
    }

    private static TimeSpan TimeoutOf(ModuleCalls caller)
    {
        var run = caller.Agent.Runs.Loaded.FirstOrDefault(loaded => loaded.Number == caller.Run);
        var limits = run?.Limits ?? caller.Plugin.Limits;
        return run is { IsDebugged: true } ? Timeout.InfiniteTimeSpan : limits.HasDeadline ? limits.CommandDeadline : DefaultTimeout;
    }

    private MissingCapability? NeedsKey(Plugin plugin, JsonElement parameters) => FindMissing(plugin, CheckKey(Text(parameters, "key")));

    private MissingCapability? NeedsKeys(Plugin plugin, Writes writes) =>
        writes.Keys.Select(key => FindMissing(plugin, key)).FirstOrDefault(static missing => missing is not null);

    private MissingCapability? FindMissing(Plugin plugin, string key)
    {
        // What is kept for one manager (set_localized_store) has its name before the key, and a manifest cannot know that.
        var own = $"{env.Backend.Identity.ManagerId}/";
        var named = key.StartsWith(own, StringComparison.Ordinal) ? key[own.Length..] : key;
        if (plugin.Capabilities.AllowsStoreKey(named))
        {
            return null;
        }

        var what = $"write the key '{key}'";
        var pattern = StorePrefixes.ExplainPatternFor(plugin.Capabilities, named);
        return new(what, new CapabilityEntry("store", StorePrefixes.Suggest(named)))
        {
            Problem = pattern is null ? null : $"module '{plugin.Name}' may not {what}: in \"store\" of its plugin.json, {pattern}",
        };
    }

    private CallPlan PlanWrite(ModuleCalls caller, JsonElement parameters, CancellationToken _)
    {
        var (key, value) = (Text(parameters, "key"), OptionalText(parameters, "value"));
        return value?.Length > env.Options.Connection.MessageBytes / 4
            ? throw TooLarge(-Errno.TooLong, key, value)
            : Plan(caller, [new(key, value)], () => writer.WriteAsync(caller.Agent.Name, key, value));
    }

    /// <summary>The guard makes this wait until the previous run is gone, so that the function reads that run's last writes.</summary>
    private CallPlan PlanBegin(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken) =>
        new CallPlan.OwnChange("begins a transaction", async () =>
        {
            Task SettleAsync() => caller.Agent.Commits.MeasureAsync(() => writer.SettleAsync(caller.Agent.Name));
            var id = await waits.BeginAsync(caller, parameters, TimeoutOf(caller), SettleAsync, cancellationToken);
            return new RpcReply(json => json.WriteNumber("transaction", id));
        });

    /// <summary>The transaction ends whatever the result is. Without writes, the call aborts it.</summary>
    private async Task<RpcReply> EndAsync(
        ModuleCalls caller, JsonElement parameters, Func<Writes, Task<RpcReply>> commit, CancellationToken cancellationToken)
    {
        using var open = locks.Take(caller, Number(parameters, "transaction"), out var refusal);
        if (!parameters.TryGetProperty("writes", out var given))
        {
            return default;
        }

        var writes = open is not null
            ? ReadWrites(given)
            : throw refusal ?? new ModuleCallException(-Errno.Invalid, "nothing was stored, because this run has no such open transaction");
        return writes.Count == 0 ? default : await commit(writes);
    }

    private ValueTask<CallPlan> PlanCommit(ModuleCalls caller, Writes writes, CancellationToken _) =>
        new(Plan(caller, writes, () => caller.Agent.Commits.MeasureAsync(() => writer.CommitAsync(caller.Agent.Name, writes))));

    private CallPlan.OwnWrite Plan(ModuleCalls caller, IReadOnlyCollection<KeyValuePair<string, string?>> writes, Func<Task> store)
    {
        // A default in the new format would look like converted data to the migration. The constructor runs again after that.
        if (caller.Changes.Phase == RunPhase.Loading && StoreVersionRecord.FindMigration(env.Backend.Store, caller.Plugin) is not null)
        {
            throw new ModuleCallException(
                -Errno.TryAgain,
                $"'{writes.First().Key}' cannot be written before the stored data is migrated; "
                    + "write it in the migration step or in 'serve'");
        }

        return new CallPlan.OwnWrite(async () =>
        {
            foreach (var (key, value) in writes)
            {
                if (env.Backend.Store.GetValueOrDefault(StoreKey.Of(caller.Agent.Name, key)) != value)
                {
                    caller.Agent.Runs.Failures.Written.Add(caller.Plugin.Folder, key);
                }
            }

            try
            {
                await store();
            }
            catch (ModuleCallException error) when (error.Errno == -Errno.FileTooBig)
            {
                // The monitors' message names no key, and advises changing their option.
                var (key, value) = writes.MaxBy(static write => StoreWriter.SizeOf(write.Value));
                throw TooLarge(error.Errno, key, value);
            }
        });
    }
}
