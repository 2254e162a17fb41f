using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Declarations;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Options;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Modules.Storage;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Basics.CallParameters;

namespace MgrPlatform.Modules.Calls;

/// <summary>A run's calls for options and for its store.</summary>
internal sealed class SettingCalls(HostEnvironment env, ModuleDirectory modules, ModuleSecrets secrets, ActionGate gate) : IHostFeature
{
    private const int MaxDroppedKeys = 10_000;

    public void Register(FeatureRegistry registry)
    {
        registry.AddCall("get_ceph_option", GetCephOption, onStandby: true);
        registry.AddCall("get_module_option", GetModuleOption, onStandby: true);
        registry.AddCall("set_module_option", SetModuleOptionAsync);
        registry.AddCall("set_store", SetStoreAsync);
    }

    private Action<Utf8JsonWriter> GetModuleOption(ModuleCalls caller, JsonElement parameters)
    {
        var module = Text(parameters, "module");
        var name = Text(parameters, "name");
        if (module != caller.Agent.Name && !caller.Plugin.Capabilities.AllowsOptionsOf(module))
        {
            throw caller.Deny($"read options of module '{module}'", $"\"options\": [\"{module}\"]");
        }

        var isHidden = module != caller.Agent.Name && secrets.IsSecret(module, modules.Find(module)?.Declarations, name);
        var options = module == caller.Agent.Name ? secrets.GetOptions() : env.Backend.Options;
        var value = isHidden ? null : options.GetValueOrDefault(StoreKey.Of(module, name));
        var type = modules.Find(module)?.Options?.Find(name)?.Type;
        return writer =>
        {
            writer.WriteString("value", value);
            NormalizedOptions.Write(writer, value);
            if (type is not null)
            {
                writer.WriteString("type", type);
            }
        };
    }

    private Action<Utf8JsonWriter> GetCephOption(ModuleCalls caller, JsonElement parameters)
    {
        var value = env.Backend.FindCephOption(Text(parameters, "name"));
        return writer =>
        {
            writer.WritePropertyName("value");
            if (value is null)
            {
                writer.WriteNullValue();
            }
            else
            {
                value.WriteTo(writer);
            }
        };
    }

    private async Task<Action<Utf8JsonWriter>?> SetStoreAsync(
        ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var key = Text(parameters, "key");
        if (key.Length is 0 or > 512)
        {
            throw new ModuleCallException(-Errno.Invalid, "a key must have 1 to 512 characters");
        }

        // What is kept for one manager (set_localized_store) has its name before the key, and a manifest cannot know that.
        var own = $"{env.Backend.Identity.ManagerId}/";
        var named = key.StartsWith(own, StringComparison.Ordinal) ? key[own.Length..] : key;
        if (!caller.Plugin.Capabilities.AllowsStoreKey(named))
        {
            throw caller.Deny($"write the key '{key}'", $"\"store\": [\"{named}\"]");
        }

        var value = OptionalText(parameters, "value");
        if (value?.Length > env.Options.Connection.MessageBytes / 4)
        {
            throw new ModuleCallException(-Errno.TooLong, $"the value of '{key}' is too long");
        }

        // A default in the new format would look like converted data to the migration. The constructor runs again after that.
        if (caller.Changes.Phase == RunPhase.Loading && StoreVersionRecord.FindMigration(env.Backend.Store, caller.Plugin) is not null)
        {
            if (caller.DroppedKeys.Count >= MaxDroppedKeys)
            {
                throw new ModuleCallException(-Errno.TooLong, $"a module can write at most {MaxDroppedKeys} keys before its migration");
            }

            caller.DroppedKeys[key] = true;
            return null;
        }

        Task WriteAsync()
        {
            var stored = StoreKey.Of(caller.Agent.Name, key);
            if (env.Backend.Store.GetValueOrDefault(stored) != value)
            {
                caller.Agent.Runs.Failures.Written.Add(caller.Plugin.Folder, key);
            }

            return env.Backend.SetStoreAsync(stored, value, CancellationToken.None);
        }

        await caller.Changes.WriteAsync(WriteAsync, value?.Length ?? 0, cancellationToken);
        return null;
    }

    private async Task<Action<Utf8JsonWriter>?> SetModuleOptionAsync(
        ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var module = Text(parameters, "module");
        var name = Text(parameters, "name");
        var value = OptionalText(parameters, "value");
        var localized = Flag(parameters, "localized");
        if (module == caller.Agent.Name)
        {
            // Like its store, these are the module's own state: 'balancer on' must work in observe mode.
            var isLoading = caller.Agent.Current?.Number != caller.Run;
            var stored = value;
            async Task WriteAsync()
            {
                stored = await SetOptionAsync(module, name, value, localized, isLoading, CancellationToken.None);
                if (caller.Agent.Current is { } successor && successor.Number > caller.Run)
                {
                    successor.Calls?.LoadedState?.NoteOptionOfPredecessor();
                }
            }

            await caller.Changes.WriteAsync(WriteAsync, name.Length + (value?.Length ?? 0), cancellationToken);
            return writer => writer.WriteString("value", stored);
        }

        var text = DescribeOptionChange(StoreKey.Of(module, localized ? $"{env.Backend.Identity.ManagerId}/{name}" : name), value);
        if (!caller.Plugin.Capabilities.AllowsOptionsOf(module))
        {
            gate.RecordDenied(caller, text, parameters, ActionGate.NotInManifest);
            throw caller.Deny($"change options of module '{module}'", $"\"options\": [\"{module}\"]");
        }

        await gate.PassAsync(caller, text, parameters, async () =>
        {
            await SetOptionAsync(module, name, value, localized, isLoading: false, cancellationToken);
            return CommandResult.Done;
        }, cancellationToken);
        return null;
    }

    private static ActionText DescribeOptionChange(string key, string? value)
    {
        var command = new JsonObject { ["prefix"] = value is null ? "config rm" : "config set", ["who"] = "mgr", ["name"] = key };
        if (value is not null)
        {
            command["value"] = value;
        }

        return ActionText.Of(new CommandTarget("mon", ""), new CommandRequest(command, default, CommandCaller.Local));
    }

    /// <summary>Validates and stores an option of a module; the change comes back through the backend.</summary>
    /// <param name="isLoading">
    /// The module sets it while it is constructed, as cephadm does: it has not declared its options yet, so nothing is validated.
    /// </param>
    /// <returns>The text that was stored.</returns>
    private async Task<string?> SetOptionAsync(
        string module, string name, string? value, bool localized, bool isLoading, CancellationToken cancellationToken)
    {
        var option = localized ? $"{env.Backend.Identity.ManagerId}/{name}" : name;
        if (!isLoading)
        {
            var agent = modules.Find(module) ?? throw OptionChange.NotKnown(module);
            var stored = env.Backend.Options.GetValueOrDefault(StoreKey.Of(module, option));
            var change = OptionChange.Of(module, agent.Options, name, value, stored);
            value = change.Text;
            if (change.IsRedundant)
            {
                return value;
            }
        }

        await (secrets.IsSecret(module, modules.Find(module)?.Declarations, option)
            ? secrets.SetAsync(module, option, value, env.Time.GetUtcNow(), cancellationToken)
            : env.Backend.SetOptionAsync(StoreKey.Of(module, option), value, cancellationToken));
        return value;
    }
}
