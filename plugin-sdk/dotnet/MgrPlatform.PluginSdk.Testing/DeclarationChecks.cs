using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>Refuses the commands and option values that would never reach the module in a cluster.</summary>
internal sealed class DeclarationChecks
{
    private static readonly string[] HostOptions =
    [
        "log_level", "log_to_file", "log_to_cluster", "log_to_cluster_level",
        "sandbox", "memory_mib", "processes", "data_mib", "command_deadline_s",
    ];

    private readonly List<DeclaredArguments> _commands;
    private readonly JsonArray _options;

    /// <exception cref="ModuleCallException">A page of the manifest names a command that it cannot show.</exception>
    /// <exception cref="ArgumentException">A stored option does not fit its declaration.</exception>
    public DeclarationChecks(JsonObject declarations, ManifestRules manifest, IDictionary<string, string> stored)
    {
        _commands = [.. declarations["commands"]!.AsArray().Select(static command => new DeclaredArguments(command!))];
        _options = declarations["options"]!.AsArray();
        foreach (var page in manifest.PageCommands)
        {
            if (!_commands.Exists(command => command.Prefix == page && command.Permission == "r" && command.FindProblem([]) is null))
            {
                throw new ModuleCallException(
                    -ErrorCode.Invalid,
                    $"the page's command '{page}' must be a command of this module with the permission r and no required argument");
            }
        }

        foreach (var (name, value) in stored)
        {
            CheckOption(name, value);
        }
    }

    /// <returns>Why the command would be refused, or null.</returns>
    public string? FindProblem(string prefix, JsonObject arguments) => _commands.Find(command => command.Prefix == prefix) is { } declared
        ? declared.FindProblem(arguments)
        : $"the module declares no command '{prefix}'";

    /// <exception cref="ArgumentException">The option is not declared, or the value does not fit it.</exception>
    public void CheckOption(string name, string? value)
    {
        var common = name[(name.LastIndexOf('/') + 1)..]; // Without the name of a manager.
        if (_options.FirstOrDefault(option => (string?)option!["name"] == common) is not { } declaration)
        {
            if (!HostOptions.Contains(common))
            {
                throw new ArgumentException($"the module declares no option '{common}'", nameof(name));
            }
        }
        else if (value is not null && OptionTexts.FindProblem(declaration, value) is { } problem)
        {
            throw new ArgumentException($"the value of the option '{common}' {problem}", nameof(value));
        }
    }
}
