using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Cli.Apply;

/// <summary>What the earlier entries of a dry run would change. The host checks a package's requirements without knowing that.</summary>
internal sealed partial class PlannedModules
{
    private readonly Dictionary<string, (bool IsEnabled, string? Version)> _changed = [];

    /// <param name="version">Null if it is not known yet.</param>
    public void Add(WantedModule wanted, string? version) => _changed[wanted.Name] = (wanted.IsEnabled, version);

    /// <summary>Whether the host refused a package only for requirements that earlier entries will meet.</summary>
    public bool Resolve(CommandResult refusal) =>
        refusal.Code == -Errno.NotSupported
        && UnmetRequirement().Matches(refusal.Status) is { Count: > 0 } unmet
        && unmet.All(requirement => _changed.ContainsKey(requirement.Groups["module"].Value));

    /// <param name="requirements">One in each line, as in the report that follows the error of a dry run.</param>
    /// <exception cref="ApplyException">An earlier entry breaks one of the requirements.</exception>
    public void Check(WantedModule wanted, string requirements)
    {
        foreach (Match requirement in Requirement().Matches(requirements))
        {
            var (module, range) = (requirement.Groups["module"].Value, requirement.Groups["range"].Value.Trim());
            if (!_changed.TryGetValue(module, out var planned))
            {
                continue;
            }

            if (!planned.IsEnabled)
            {
                throw new ApplyException(wanted.Line, $"{wanted.Name} requires the module {module}, but the file has it disabled");
            }

            if (planned.Version is { } version && range.Length > 0 && VersionRange.Parse(range)?.Contains(version) == false)
            {
                throw new ApplyException(
                    wanted.Line, $"{wanted.Name} requires the module {module} {range}, but the file gives it version '{version}'");
            }
        }
    }

    [GeneratedRegex(@"it requires (the module (?<module>\w+))?")]
    private static partial Regex UnmetRequirement();

    [GeneratedRegex(@"^(Requires:)? *module (?<module>\w+)(?<range>.*)$", RegexOptions.Multiline)]
    private static partial Regex Requirement();
}
