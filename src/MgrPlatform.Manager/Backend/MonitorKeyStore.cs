using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.PluginSdk;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Manager.Backend;

/// <summary>The keys and options under <c>mgr/</c> that the monitors store.</summary>
public sealed class MonitorKeyStore(ICommandSender sender, string managerId, Action<BackendEvent> announce, TimeProvider time)
{
    private readonly TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _optionsLock = new();
    private bool _hasOptions;

    public ClusterKeys Store { get; } = new(new ConfigKeys(sender), keys => announce(new BackendEvent.StoreChanged(keys)), time);

    public ClusterKeys Options { get; } =
        new(new ConfigDatabase(sender, managerId), keys => announce(new BackendEvent.OptionsChanged(keys)), time);

    /// <summary>Completes when all keys have arrived. A module that started earlier would take its keys for missing.</summary>
    public Task Loaded => _loaded.Task;

    /// <summary>
    /// The monitor client's loop calls this directly. A queue in between would let a command's reply overtake the changes that the
    /// monitor sent before it.
    /// </summary>
    public void Apply(MonitorEvent happened)
    {
        if (happened is MonitorEvent.KeysChanged { Keys.Prefix: StoreKey.Root } changed)
        {
            Apply(changed.Keys);
        }
        else if (happened is MonitorEvent.ConfigChanged config)
        {
            SetOptions(config.Options, isReplay: false);
        }
    }

    /// <param name="isReplay">The options arrived before the term began, so they must not replace later ones.</param>
    public void SetOptions(IReadOnlyDictionary<string, string>? options, bool isReplay)
    {
        lock (_optionsLock)
        {
            if (options is not null && !(isReplay && _hasOptions))
            {
                _hasOptions = true;
                Options.Replace(KeySnapshot.Of(options.Where(static option => StoreKey.TryParse(option.Key, out _))));
            }
        }
    }

    /// <inheritdoc cref="IClusterStore.ReadStoreAsync"/>
    public async Task<KeySnapshot> ReadAsync(string prefix, CancellationToken cancellationToken)
    {
        var result = await RunAsync(sender, new JsonObject { ["prefix"] = "config-key dump", ["key"] = prefix }, cancellationToken);
        var pairs = JsonNode.Parse(result.Output.Span)!.AsObject();
        return KeySnapshot.Of(pairs.Select(static pair => KeyValuePair.Create(pair.Key, $"{pair.Value}")));
    }

    /// <param name="isInherited">The values of more general sections are included.</param>
    public async Task<KeySnapshot> ReadOptionsAsync(string section, bool isInherited, CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = "config get", ["who"] = section, ["format"] = "json" };
        var options = JsonNode.Parse((await RunAsync(sender, command, cancellationToken)).Output.Span)!.AsObject();
        return KeySnapshot.Of(
            from option in options
            where isInherited || $"{option.Value?["section"]}" == section
            select KeyValuePair.Create(option.Key, $"{option.Value?["value"]}"));
    }

    private static async Task<CommandResult> RunAsync(ICommandSender sender, JsonObject command, CancellationToken cancellationToken)
    {
        var result = await sender.SendAsync(new CommandTarget("mon", ""), command, default, cancellationToken);
        return result.IsSuccess
            ? result
            : throw new ModuleCallException(result.Code, $"monitor command '{command["prefix"]}' failed: {result.Status}");
    }

    private void Apply(MKVData keys)
    {
        var pairs = keys.Values.Select(
            static pair => KeyValuePair.Create(pair.Key, pair.Value is null ? null : Encoding.UTF8.GetString(pair.Value)));
        if (keys.Incremental)
        {
            Store.Apply(pairs); // It can belong to the previous term's subscription, and so precede the full list.
            return;
        }

        Store.Replace(KeySnapshot.Of(pairs.Where(static pair => pair.Value is not null)!));
        _loaded.TrySetResult();
    }

    private sealed class ConfigKeys(ICommandSender sender) : IKeySource
    {
        public Task WriteAsync(string key, string? value, CancellationToken cancellationToken)
        {
            var command = value is null
                ? new JsonObject { ["prefix"] = "config-key rm", ["key"] = key }
                : new JsonObject { ["prefix"] = "config-key set", ["key"] = key, ["val"] = value };
            return RunAsync(sender, command, cancellationToken);
        }

        public async Task<string?> ReadAsync(string key, CancellationToken cancellationToken)
        {
            try
            {
                var result = await RunAsync(sender, new JsonObject { ["prefix"] = "config-key get", ["key"] = key }, cancellationToken);
                return result.OutputText;
            }
            catch (ModuleCallException error) when (error.Errno == -Errno.NotFound)
            {
                return null;
            }
        }
    }

    private sealed class ConfigDatabase(ICommandSender sender, string managerId) : IKeySource
    {
        public Task WriteAsync(string key, string? value, CancellationToken cancellationToken)
        {
            var command = new JsonObject { ["prefix"] = value is null ? "config rm" : "config set", ["who"] = "mgr", ["name"] = key };
            if (value is not null)
            {
                command["value"] = value;
                command["force"] = true; // The monitors may not know the module's options yet.
            }

            return RunAsync(sender, command, cancellationToken);
        }

        // For a single option, the monitors would return the default in place of "not set".
        public async Task<string?> ReadAsync(string key, CancellationToken cancellationToken)
        {
            var command = new JsonObject { ["prefix"] = "config get", ["who"] = $"mgr.{managerId}", ["format"] = "json" };
            var result = await RunAsync(sender, command, cancellationToken);
            return JsonNode.Parse(result.Output.Span)?[key]?["value"]?.ToString();
        }
    }
}
