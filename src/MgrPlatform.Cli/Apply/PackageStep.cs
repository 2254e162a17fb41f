using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract.Replies;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Apply;

/// <summary>The <c>module install</c> or <c>module upgrade</c> that an entry needs.</summary>
/// <param name="Notes">What the operator should know before it runs.</param>
internal sealed record PackageStep(JsonObject Command, byte[] Input, string Description, IReadOnlyList<string> Notes)
{
    /// <summary>How a manager replies to a command of more than 1 MiB. A sidecar accepts longer ones.</summary>
    private const string UnreadCommand = "a command must be one JSON object";

    /// <summary>Null if the package could not be checked yet, and the file does not give it.</summary>
    public required string? Version { get; init; }

    /// <inheritdoc cref="Version"/>
    public required string? Sha256 { get; init; }

    /// <summary>Has the host check the package with a dry run.</summary>
    /// <param name="info">The output of <c>module info</c>, or null.</param>
    /// <returns>Null if the module already has the wanted code.</returns>
    /// <exception cref="ApplyException">The host would refuse the package.</exception>
    public static async Task<PackageStep?> PlanAsync(
        ModuleClient client, WantedModule wanted, ModuleInfoReader? info, bool grants, PlannedModules planned, List<string> warnings)
    {
        if (wanted is { Version: null, Sha256: null })
        {
            return ModuleClient.HasCode(info) || (info is not null && !wanted.IsEnabled)
                ? null
                : throw new ApplyException(wanted.Line, $"there is no module {wanted.Name}; to install it, add a version, a file or a url");
        }

        // An upgrade that is still being watched can yet be rolled back. Repeating its command waits for the result.
        var package = info?.Package;
        var isFinal = package is not { Watched: true };
        var (version, sha256) = (package?.Version ?? info?.Version, package?.Sha256);
        if (isFinal && version == (wanted.Version ?? version) && sha256 == (wanted.Sha256 ?? sha256))
        {
            return null;
        }

        var command = CommandFor(wanted, isUpgrade: package is not null, grants);
        if (wanted.Options.Count > 0)
        {
            command["option"] = ListOptions(wanted);
            command["allow_overridden"] = true; // The pass warns of such an option.
        }

        if (package is null && wanted.Mode == "observe" && info is { Enabled: true })
        {
            command["observe"] = true; // It starts as soon as it is installed.
        }

        var input = wanted.File is null ? [] : await File.ReadAllBytesAsync(wanted.File);
        var action = package is null ? "install" : $"upgrade from {version} to";
        var trial = command.DeepClone().AsObject();
        trial["dry_run"] = true;
        trial["format"] = "json";
        var result = await client.SendAsync(trial, input);
        if (result.Code == -Errno.NotFound && IsOutdatedByBundled(wanted, info))
        {
            warnings.Add($"the manager keeps its bundled {wanted.Name} {version}, which is newer than the file's {wanted.Version}");
            return null;
        }

        if (command.ContainsKey("option") && result.Status.StartsWith(UnreadCommand, StringComparison.Ordinal))
        {
            throw new ApplyException(wanted.Line, $"the options of {wanted.Name} exceed the 1 MiB that a manager accepts in one command");
        }

        if (!result.IsSuccess)
        {
            if (!planned.Resolve(result))
            {
                throw StepFailure.Of(wanted.Line, command, result);
            }

            planned.Check(wanted, result.Status);
            return new(command, input, $"{action} {wanted.Version ?? "the package"}", ["it is checked after the modules that it requires"])
            {
                Version = wanted.Version,
                Sha256 = wanted.Sha256,
            };
        }

        var preview = new PackagePreviewReader(JsonElement.Parse(result.Output.Span));
        var step = new PackageStep(command, input, $"finish the upgrade to {version}", [])
        {
            Version = preview.Version,
            Sha256 = preview.Sha256,
        };
        command["sha256"] = step.Sha256; // An index may change after the dry run.
        if (package is not null && step.Version == version)
        {
            command.Remove("option"); // The host takes options only with new code, so they are set afterwards.
        }

        if (step.Sha256 == sha256)
        {
            return isFinal ? null : step;
        }

        if (package is not null && PackageVersion.IsOlder(step.Version, than: version!))
        {
            action = $"downgrade from {version} to";
        }
        else if (package is not null && step.Version == version)
        {
            action = "store the repacked";
        }

        planned.Check(wanted, string.Join('\n', preview.Requires));
        return step with { Description = $"{action} {step.Version}", Notes = Review(wanted, preview, grants) };
    }

    /// <summary>Each release of mgrp raises the versions of its bundled modules, which must not invalidate a file.</summary>
    private static bool IsOutdatedByBundled(WantedModule wanted, ModuleInfoReader? info) =>
        wanted is { Version: { } version, Sha256: null }
        && info is { Bundled: true }
        && PackageVersion.IsOlder(version, than: info.Version);

    /// <summary>No host accepts a longer value. It is refused here, because YAML aliases can repeat it a thousand times.</summary>
    private static JsonArray ListOptions(WantedModule wanted) =>
        wanted.Options.FirstOrDefault(static option => option.Text!.Length > OptionTable.MaxTextLength) is { } tooLong
            ? throw new ApplyException(
                tooLong.Line, $"the option {tooLong.Key} of {wanted.Name} is longer than {OptionTable.MaxTextLength >> 10} KiB")
            : new JsonArray([.. wanted.Options.Select(static option => (JsonNode)$"{option.Key}={option.Text}")]);

    private static List<string> Review(WantedModule wanted, PackagePreviewReader preview, bool grants)
    {
        var added = preview.Difference?.Added ?? [];
        if (preview.NeedsGrant && !grants)
        {
            var reason = preview.GrantReason ?? "requests more access";
            var access = added.Count == 0 ? "" : $" ({string.Join("; ", added)})";
            throw new ApplyException(
                wanted.Line, $"{wanted.Name} {preview.Version} {reason}{access}; --grant allows it, and so does its key 'grant: true'");
        }

        List<string> notes = [.. added.Select(static access => $"+ {access}")];
        if (preview.Irreversible)
        {
            var wayBack = preview.DataCopy ? "after making a copy for restore_data" : "which cannot be undone";
            notes.Add($"warning: this migrates the stored data, {wayBack}");
        }

        var (stored, readable) = (preview.StoreVersion.From, preview.StoreVersion.To);
        if (preview.RestoresData)
        {
            var reverted = preview.RevertedKeys is { } count ? $", which reverts {count} key(s)" : "";
            notes.Add($"warning: this replaces the stored data with its copy from before the migration{reverted}");
        }
        else if (readable < stored)
        {
            notes.Add($"warning: this code has store_version {readable}, and starts on unconverted data of version {stored}");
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
            ["force"] = wanted.IsForced,
            ["restore_data"] = wanted.RestoresData,
            ["no_data_copy"] = wanted.SkipsDataCopy,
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
}
