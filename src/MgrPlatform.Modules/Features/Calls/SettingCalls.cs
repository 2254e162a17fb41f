using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Secrets;
using static MgrPlatform.Modules.Data.Basics.CallParameters;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>A run's calls for options.</summary>
internal sealed class SettingCalls(HostEnvironment env, ModuleDirectory modules, ModuleSecrets secrets) : IHostFeature
{
    public void Register(FeatureRegistry registry)
    {
        registry.Calls.Add("get_ceph_option", CallEffect.Read, Needs.Nothing, GetCephOption);
        registry.Calls.Add("get_module_option", CallEffect.Read, NeedsOptionsToRead, GetModuleOption);
        registry.Calls.AddPlanned("set_module_option", CallEffect.Change, NeedsOptionsToChange, PlanOptionChange);
    }

    private static MissingCapability? FindMissingOptions(Plugin plugin, JsonElement parameters, string verb)
    {
        var module = Text(parameters, "module");
        return module == plugin.Name || plugin.Capabilities.AllowsOptionsOf(module)
            ? null
            : new($"{verb} options of module '{module}'", new CapabilityEntry("options", module));
    }

    private static MissingCapability? NeedsOptionsToRead(Plugin plugin, JsonElement parameters) =>
        FindMissingOptions(plugin, parameters, "read");

    private MissingCapability? NeedsOptionsToChange(Plugin plugin, JsonElement parameters) =>
        FindMissingOptions(plugin, parameters, "change") is { } missing ? missing with { Action = DescribeOptionChange(parameters) } : null;

    private Action<Utf8JsonWriter> GetModuleOption(ModuleCalls caller, JsonElement parameters)
    {
        var module = Text(parameters, "module");
        var name = Text(parameters, "name");
        var isHidden = module != caller.Agent.Name && secrets.IsSecret(module, modules.Find(module)?.Declarations, name);
        var options = module == caller.Agent.Name ? caller.Agent.OptionsFor(caller.Plugin) : env.Backend.Options;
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

    private CallPlan PlanOptionChange(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var module = Text(parameters, "module");
        var name = Text(parameters, "name");
        var value = OptionalText(parameters, "value");
        var localized = Flag(parameters, "localized");
        if (module == caller.Agent.Name)
        {
            // Like its store, these are the module's own state: 'balancer on' must work in observe mode.
            var isLoading = caller.Agent.Current?.Number != caller.Run;
            var isSecret = isLoading && Flag(parameters, "secret");
            var stored = value;
            async Task WriteAsync()
            {
                stored = await SetOptionAsync(module, name, value, localized, isLoading, isSecret, CancellationToken.None);
                if (caller.Agent.Current is { } successor && successor.Number > caller.Run)
                {
                    successor.Calls?.LoadedState?.NoteOptionOfPredecessor();
                }
            }

            var result = new RpcReply(writer => writer.WriteString("value", stored));
            return new CallPlan.OwnWrite(WriteAsync, result);
        }

        async Task<CommandResult> SendAsync()
        {
            await SetOptionAsync(module, name, value, localized, isLoading: false, isSecret: false, cancellationToken);
            return CommandResult.Done;
        }

        return new CallPlan.Change(DescribeOptionChange(parameters), SendAsync, static async sent =>
        {
            await sent;
            return default;
        });
    }

    private ActionText DescribeOptionChange(JsonElement parameters)
    {
        var (name, value) = (Text(parameters, "name"), OptionalText(parameters, "value"));
        var option = Flag(parameters, "localized") ? $"{env.Backend.Identity.ManagerId}/{name}" : name;
        var key = StoreKey.Of(Text(parameters, "module"), option);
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
    /// <param name="isSecret">The runner reports that the option is secret, which the host cannot know while the module loads.</param>
    /// <returns>The text that was stored.</returns>
    private async Task<string?> SetOptionAsync(
        string module, string name, string? value, bool localized, bool isLoading, bool isSecret, CancellationToken cancellationToken)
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

        if (isSecret || secrets.IsSecret(module, modules.Find(module)?.Declarations, option))
        {
            await secrets.SetAsync(module, option, value, env.Time.GetUtcNow(), cancellationToken);
        }
        else
        {
            await env.Backend.SetOptionAsync(StoreKey.Of(module, option), value, cancellationToken);
        }

        return value;
    }
}
