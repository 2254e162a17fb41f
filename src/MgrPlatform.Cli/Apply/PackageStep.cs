using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Cli.Apply;

/// <summary>The <c>module install</c> or <c>module upgrade</c> that an entry needs.</summary>
/// <param name="Notes">What the operator should know before it runs.</param>
internal sealed partial record PackageStep(JsonObject Command, byte[] Input, string Description, IReadOnlyList<string> Notes)
{
    /// <summary>Has the host check the package with a dry run.</summary>
    /// <param name="info">The output of <c>module info</c>, or null.</param>
    /// <param name="pending">The modules that earlier entries will install or enable, but have not yet.</param>
    /// <returns>Null if the module already has the wanted code.</returns>
    /// <exception cref="ApplyException">The host would refuse the package.</exception>
    public static async Task<PackageStep?> PlanAsync(
        ModuleClient client, WantedModule wanted, JsonNode? info, bool grants, IReadOnlySet<string> pending)
    {
        if (wanted is { Version: null, Sha256: null })
        {
            return ModuleClient.HasCode(info) || (info is not null && !wanted.IsEnabled)
                ? null
                : throw new ApplyException(wanted.Line, $"there is no module {wanted.Name}; to install it, add a version, a file or a url");
        }

        // An upgrade that is still being watched can yet be rolled back. Repeating its command waits for the result.
        var package = info?["package"];
        var isFinal = (bool?)package?["watched"] != true;
        var (version, sha256) = ((string?)(package ?? info)?["version"], (string?)package?["sha256"]);
        if (isFinal && version == (wanted.Version ?? version) && sha256 == (wanted.Sha256 ?? sha256))
        {
            return null;
        }

        var command = CommandFor(wanted, isUpgrade: package is not null, grants);
        if (package is null && wanted.Mode == "observe" && (bool?)info?["enabled"] == true)
        {
            command["observe"] = true; // It starts as soon as it is installed.
        }

        var input = wanted.File is null ? [] : await File.ReadAllBytesAsync(wanted.File);
        var action = package is null ? "install" : $"upgrade from {version} to";
        var trial = command.DeepClone().AsObject();
        trial["dry_run"] = true;
        trial["format"] = "json";
        var result = await client.SendAsync(trial, input);
        if (!result.IsSuccess)
        {
            return LacksOnly(pending, result)
                ? new(command, input, $"{action} {wanted.Version ?? "the package"}", ["it is checked after the modules that it requires"])
                : throw ModuleClient.Failure(wanted.Line, command, result);
        }

        var preview = JsonNode.Parse(result.Output.Span)!;
        command["sha256"] = $"{preview["sha256"]}"; // An index may change after the dry run.
        if ($"{preview["sha256"]}" == sha256)
        {
            return isFinal ? null : new(command, input, $"finish the upgrade to {version}", []);
        }

        if (package is not null && PackageVersion.IsOlder($"{preview["version"]}", than: version!))
        {
            action = $"downgrade from {version} to";
        }
        else if (package is not null && $"{preview["version"]}" == version)
        {
            action = "store the repacked";
        }

        return new PackageStep(command, input, $"{action} {preview["version"]}", Review(wanted, preview, grants));
    }

    private static List<string> Review(WantedModule wanted, JsonNode preview, bool grants)
    {
        var added = preview["difference"]?["added"]?.AsArray() ?? [];
        if ((bool)preview["needs_grant"]! && !grants)
        {
            throw new ApplyException(
                wanted.Line, $"{wanted.Name} {preview["version"]} requests more access ({string.Join("; ", added)}); --grant allows it");
        }

        List<string> notes = [.. added.Select(static access => $"+ {access}")];
        if ((bool)preview["irreversible"]!)
        {
            notes.Add("warning: this migrates the stored data, which cannot be undone");
        }

        if (((string?)preview["level"]?["from"], (string?)preview["level"]?["to"]) is ({ } before, { } after) && before != after)
        {
            notes.Add($"note: the module's level changes from {before} to {after}");
        }

        return notes;
    }

    private static JsonObject CommandFor(WantedModule wanted, bool isUpgrade, bool grants)
    {
        var command = new JsonObject
        {
            ["prefix"] = isUpgrade ? "module upgrade" : "module install",
            ["module"] = wanted.Version is null ? wanted.Name : $"{wanted.Name}@{wanted.Version}",
            ["grant"] = grants,
        };
        if (wanted.Url is not null)
        {
            command["url"] = wanted.Url;
        }

        if (wanted.Sha256 is not null)
        {
            command["sha256"] = wanted.Sha256;
        }

        if (!isUpgrade)
        {
            command["no_enable"] = true; // It starts when it has its options and its mode.
        }

        return command;
    }

    private static bool LacksOnly(IReadOnlySet<string> modules, CommandResult result) =>
        result.Code == -Errno.NotSupported
        && UnmetRequirement().Matches(result.Status) is { Count: > 0 } unmet
        && unmet.All(requirement => modules.Contains(requirement.Groups["module"].Value));

    [GeneratedRegex(@"it requires (the module (?<module>\w+))?")]
    private static partial Regex UnmetRequirement();
}
