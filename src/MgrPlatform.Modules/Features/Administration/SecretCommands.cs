using System.Text.Json.Nodes;
using System.Text.Unicode;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Runs.Secrets;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Administration;

/// <summary>The commands <c>module secret set</c>, <c>rm</c> and <c>ls</c>.</summary>
internal sealed class SecretCommands(
    HostEnvironment env, ModuleDirectory modules, ModuleSecrets secrets,
    EarlyInspection inspection) : IHostFeature
{
    private const int MaxSecretLength = 16 * 1024;

    public void Register(FeatureRegistry registry)
    {
        registry.AddCommands("module secret", (request, token) => ExecuteAsync(modules.NamedOrAll(request), request, token));
        registry.AddCheck(new("MGR_MODULE_SECRET", "have an exposed secret"), () => modules.All.SelectMany(FindExposed));
        registry.Records.Add(StoredSecret.Records);
    }

    /// <param name="agents">The module that the command names, or all.</param>
    private async Task<CommandResult> ExecuteAsync(ModuleAgent[] agents, CommandRequest request, CancellationToken cancellationToken)
    {
        var option = request.Command["option"]?.GetValue<string>() ?? "";
        try
        {
            return request.Prefix switch
            {
                "module secret set" => await SetAsync(agents[0], option, request.Input, cancellationToken),
                "module secret rm" => await RemoveAsync(agents[0], option, cancellationToken),
                _ => List(agents, request.Format),
            };
        }
        catch (ModuleCallException error)
        {
            return CommandResult.Failure(error.Errno, $"the secret may not have been changed: {error.Message}");
        }
    }

    /// <summary>A health detail for each secret option that has a value in the configuration database.</summary>
    private IEnumerable<string> FindExposed(ModuleAgent agent) =>
        agent.Declarations.Options
            .Where(option => option.IsSecret && secrets.ExposedKeys(agent.Name, option.Name).Any())
            .Select(option =>
                $"Module '{agent.Name}' has its secret option '{option.Name}' in the configuration database, where 'config dump' shows "
                    + $"it; replace it with 'ceph module secret set {agent.Name} {option.Name} -i FILE'");

    /// <summary>Editors and <c>echo</c> add a byte order mark or a final line break, and neither belongs to the secret.</summary>
    private static string ReadValue(ReadOnlySpan<byte> input)
    {
        if (input.Length > MaxSecretLength)
        {
            throw new CommandException(Errno.TooLong, $"the secret has {input.Length} bytes; at most {MaxSecretLength} are allowed");
        }

        if (!Utf8.IsValid(input) || input.Contains((byte)0))
        {
            throw new CommandException(Errno.Invalid, "the secret is not UTF-8 text; save the file as UTF-8, or encode it as base64");
        }

        using var reader = new StreamReader(new MemoryStream(input.ToArray()));
        var value = reader.ReadToEnd().TrimEnd('\r', '\n');
        return value.Length > 0
            ? value
            : throw new CommandException(Errno.Invalid, "the secret is empty; pass it with '-i FILE', or on standard input with '-i -'");
    }

    private async Task<CommandResult> SetAsync(
        ModuleAgent agent, string name, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var declared = await FindDeclarationAsync(agent, name, cancellationToken);
        var value = new OptionTable(agent.Name, [declared]).Parse(name, ReadValue(input.Span), out var error)
            ?? throw new CommandException(Errno.Invalid, error);
        var wasExposed = secrets.ExposedKeys(agent.Name, name).Any();
        await secrets.SetAsync(agent.Name, name, value.Text, env.Time.GetUtcNow(), cancellationToken);
        var note = wasExposed ? "; its previous value was removed from the configuration, but 'ceph config log' still shows it" : "";
        return CommandResult.FromStatus($"set the secret '{name}' of module '{agent.Name}'{note}");
    }

    private async Task<OptionDeclaration> FindDeclarationAsync(ModuleAgent agent, string name, CancellationToken cancellationToken)
    {
        // A module that has never run may need its secret in order to start.
        if (agent is { Loaded: null, Plugin.Problem: null } && !agent.Declarations.Options.Any(option => option.Name == name)
            && await inspection.DescribeAsync(agent, isUrgent: true, cancellationToken) is { } problem
            && agent.Declarations.Options.IsEmpty)
        {
            throw new CommandException(Errno.Invalid, $"the options of module '{agent.Name}' are not known: {problem}");
        }

        var options = agent.Declarations.Options;
        if (options.FirstOrDefault(option => option.Name == name) is { } declared)
        {
            return secrets.IsSecret(agent.Name, agent.Declarations, name)
                ? declared with { IsSecret = true }
                : throw new CommandException(
                    Errno.Invalid, $"the option '{name}' is not secret; set it with 'ceph config set mgr mgr/{agent.Name}/{name} VALUE'");
        }

        // The name is not repeated: it may be the secret, typed in the wrong place.
        var names = string.Join(", ", options.Where(static option => option.IsSecret).Select(static option => option.Name));
        var hint = names.Length > 0 ? $"its secret options are: {names}" : $"see 'ceph module options {agent.Name}'";
        throw new CommandException(Errno.NotFound, $"module '{agent.Name}' has no such secret option; {hint}");
    }

    private async Task<CommandResult> RemoveAsync(ModuleAgent agent, string name, CancellationToken cancellationToken)
    {
        if (!secrets.IsSecret(agent.Name, agent.Declarations, name))
        {
            return CommandResult.Failure(Errno.NotFound, $"module '{agent.Name}' has no such secret; see 'ceph module secret ls'");
        }

        await secrets.SetAsync(agent.Name, name, null, env.Time.GetUtcNow(), cancellationToken);
        return CommandResult.FromStatus($"removed the secret '{name}' of module '{agent.Name}'");
    }

    private CommandResult List(ModuleAgent[] agents, string format)
    {
        var rows = agents.SelectMany(RowsOf).ToList();
        if (StructuredOutput.IsStructured(format))
        {
            var json = new JsonArray([.. rows.Select(static JsonNode (row) => new JsonObject
            {
                ["module"] = row.Module, ["option"] = row.Option, ["state"] = row.State, ["changed"] = row.Changed,
            })]);
            return new CommandResult(0, StructuredOutput.Render(writer => json.WriteTo(writer), format), "");
        }

        return CommandResult.Success(CommandOutput.Table([
            ["MODULE", "OPTION", "STATE", "CHANGED"],
            .. rows.Select(static row => (string[])[row.Module, ModuleText.OneLine(row.Option), row.State, row.Changed ?? "-"]),
        ]));
    }

    private IEnumerable<Row> RowsOf(ModuleAgent agent)
    {
        var declared = agent.Declarations.Options.Where(static option => option.IsSecret).Select(static option => option.Name);
        var stored = env.Backend.Store.Below($"{ModuleSecrets.Prefix}{agent.Name}/").Select(static pair => pair.Key);
        foreach (var option in declared.Union(stored).Order(StringComparer.Ordinal))
        {
            var secret = secrets.Find(agent.Name, option);
            var setOrUnset = secret is null ? "unset" : "set";
            var state = secrets.ExposedKeys(agent.Name, option).Any() ? "exposed" : setOrUnset;
            yield return new Row(agent.Name, option, state, secret is null ? null : CellText.Time(secret.Changed));
        }
    }

    private sealed record Row(string Module, string Option, string State, string? Changed);
}
