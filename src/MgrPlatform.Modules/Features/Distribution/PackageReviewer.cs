using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Checks a package's manifest against the cluster's policy, its requirements, and the version that it would replace.</summary>
internal sealed class PackageReviewer(
    HostEnvironment env, ModuleDirectory modules, SandboxPlanner sandboxes, PackageCache cache, PackageTrust trust)
{
    /// <param name="sha256">A package in the cache.</param>
    /// <param name="replaced">The installed package to compare it with; null for a first installation.</param>
    /// <param name="isNewCode">False for the installed code and for a rollback, because the operator has accepted that code.</param>
    /// <param name="options">The options that change together with the package.</param>
    public PackageReview Review(
        PackageRecords records, string module, string sha256, StoredPackage? replaced, bool isNewCode,
        IReadOnlyDictionary<string, string?>? options = null)
    {
        var plugin = cache.PluginOf(module, sha256);
        var manifest = plugin.Manifest ?? throw new CommandException(Errno.Invalid, $"cannot read the package: {plugin.Problem}");

        // Ceph's modules may do anything, so a comparison with one of them would hide all that the package requests.
        var replacesCephs = replaced is null && modules.Find(module)?.Plugin is { HasCephLifeCycle: true };
        var present = OperatorSandbox.Of(module, env.Backend.Options);
        var setting = options?.TryGetValue(OperatorSandbox.OptionName, out var value) == true ? OperatorSandbox.Parse(value) : present;
        var before = replacesCephs ? null : Apply(present, FindAccess(module, replaced));
        var after = Apply(setting, ModuleAccess.Of(manifest));
        var difference = AccessDifference.Between(before, after);

        // Installing is itself the consent to capabilities and grants.
        var isGuarded = replaced is null ? records.RequiresSandbox && before is not null : IsGuarded(records, before);
        var grantReason = isNewCode ? FindExposure(module, setting, after, sha256) : null;
        if (isGuarded && !difference.Added.IsEmpty && (grantReason is null || (after.Sandbox is null && before?.Sandbox is not null)))
        {
            grantReason = difference.From is null
                ? "requests access, and the installed version cannot be read to compare it"
                : "requests more access";
        }

        // Those of cephadm include an SSH key for every host.
        if (replacesCephs && isNewCode && !trust.IsBundled(sha256))
        {
            var exposure = grantReason is null ? "" : $", and it {grantReason}";
            grantReason = $"would replace Ceph's module {module} and get its options and stored keys{exposure}";
        }

        using var package = PackageReader.Open(cache.ArchiveOf(sha256));
        return new PackageReview(
            new PackageReport(manifest, sha256, PackageSigner.Of(package, records.TrustedKeys), difference),
            difference,
            grantReason,
            RefuseOutdated(plugin) ?? (isNewCode ? RefuseAmbiguous(manifest) : null) ?? RefuseUnconfined(records, manifest, setting)
                ?? RefuseUnmet(manifest))
        {
            KernelWarning = after.Sandbox is null ? null : sandboxes.Kernel.Warning,
        };
    }

    /// <summary>Whether <see cref="Review"/> demands <c>--grant</c> for a rollback. Unlike that, it does not open the package.</summary>
    public bool RollbackNeedsGrant(PackageRecords records, string module, PluginManifest previous, StoredPackage current)
    {
        var setting = OperatorSandbox.Of(module, env.Backend.Options);
        var (before, after) = (Apply(setting, FindAccess(module, current)), Apply(setting, ModuleAccess.Of(previous)));
        return IsGuarded(records, before) && !AccessDifference.Between(before, after).Added.IsEmpty;
    }

    /// <summary>Without a readable manifest, the installed version counts as sandboxed.</summary>
    private static bool IsGuarded(PackageRecords records, ModuleAccess? installed) =>
        records.RequiresSandbox || installed is not { Sandbox: null };

    /// <summary>The access that a manifest has under the operator's option. A missing sandbox adds nothing to an imposed one.</summary>
    [return: NotNullIfNotNull(nameof(access))]
    private static ModuleAccess? Apply(OperatorSandbox setting, ModuleAccess? access) => access switch
    {
        not null when setting.IsOff => access with { Sandbox = null },
        { Sandbox: null } when setting.IsImposed => access with { Sandbox = PluginSandbox.Strictest },
        _ => access,
    };

    private static CommandException? RefuseOutdated(Plugin plugin) => OutdatedCode.FindRefusal(plugin) is { } reason
        ? new CommandException(
            Errno.NotSupported, $"nothing was changed, and {plugin.Name} {plugin.Version} is refused, because {reason}")
        : null;

    private static CommandException? RefuseAmbiguous(PluginManifest manifest) => manifest.RepeatedKeys is [var key, ..]
        ? new CommandException(
            Errno.Invalid,
            $"{manifest.Name} {manifest.Version} is refused: {PluginManifest.FileName}: {RepeatedKeys.Explain(key)}, and pack it again")
        : null;

    /// <summary>Why the package could read the manager's key; null if it cannot.</summary>
    private string? FindExposure(string module, OperatorSandbox setting, ModuleAccess access, string sha256)
    {
        if (setting.IsOff)
        {
            return $"would run without a sandbox, because the option {OperatorSandbox.KeyOf(module)} is 'off'";
        }

        if (access.Sandbox is null)
        {
            return "would run without a sandbox, with all the rights of the manager";
        }

        // A bundled package is as trustworthy as the manager itself.
        return sandboxes.Kernel.ConfinesFiles || trust.IsBundled(sha256)
            ? null
            : $"could read the manager's key in spite of its sandbox, because this host lacks {sandboxes.Kernel.MissingSupport}";
    }

    /// <summary>The access of the replaced package, or else of the local module of that name, which may be a plugin folder.</summary>
    private ModuleAccess? FindAccess(string module, StoredPackage? replaced)
    {
        if (replaced is not null && cache.PluginOf(module, replaced.Sha256).Manifest is { } manifest)
        {
            return ModuleAccess.Of(manifest);
        }

        return modules.Find(module)?.Plugin is { Problem: null } plugin
            ? new ModuleAccess(plugin.Version, plugin.Capabilities, plugin.Manifest?.Sandbox)
            : null;
    }

    private CommandException? RefuseUnconfined(PackageRecords records, PluginManifest manifest, OperatorSandbox setting)
    {
        if (!records.RequiresSandbox)
        {
            return null;
        }

        var key = OperatorSandbox.KeyOf(manifest.Name);
        var sandbox = setting.ApplyTo(manifest.Sandbox);
        string? reason = null;
        if (setting.Problem is { } problem)
        {
            reason = $"the option {key} is invalid: {problem}";
        }
        else if (SandboxReader.FindConflict(manifest, sandbox ?? PluginSandbox.Strictest) is { } conflict)
        {
            reason = $"it cannot have one, because {conflict}";
        }
        else if (sandbox is null)
        {
            reason = setting.IsOff
                ? $"the option {key} is 'off'; remove it with 'ceph config rm mgr {key}'"
                : $"the package has none; pack it with one, or impose one with 'ceph config set mgr {key} on --force'";
        }
        else if (sandboxes.Kernel.MissingSupport is { } missing)
        {
            reason = $"this manager's host cannot enforce one: it lacks {missing}";
        }

        return reason is null ? null : new CommandException(
            Errno.PermissionDenied,
            $"{manifest.Name} {manifest.Version} is refused, because this cluster requires a sandbox ('module trust require-sandbox') "
                + $"and {reason}");
    }

    private CommandException? RefuseUnmet(PluginManifest manifest)
    {
        var requires = manifest.Requires;
        string?[] problems =
        [
            requires.MgrpMismatch,
            FindCephMismatch(requires.Ceph),
            .. requires.Modules.Select(required => FindModuleMismatch(required.Name, required.Versions)),
        ];
        var unmet = string.Join("; ", problems.OfType<string>());
        return unmet.Length == 0
            ? null
            : new CommandException(Errno.NotSupported, $"{manifest.Name} {manifest.Version} cannot run in this cluster: {unmet}");
    }

    private string? FindCephMismatch(VersionRange? range)
    {
        var version = env.Backend.Identity.CephVersion;
        var number = version.Split(' ') is ["ceph", "version", var word, ..] ? word : version;
        return range?.Contains(number) == false ? $"it requires Ceph {range}, but the cluster runs Ceph {number}" : null;
    }

    private string? FindModuleMismatch(string name, VersionRange? range)
    {
        // A sidecar's modules can send commands to those of the cluster's manager.
        if (env.Options.IsSidecar && !env.Backend.EnabledModules.Contains(name) && env.Backend.IsEnabledInCluster(name))
        {
            return range is null
                ? null
                : $"it requires the module {name} {range}, but that runs in the cluster's manager, whose versions a sidecar cannot read";
        }

        if (modules.Find(name) is not { Plugin: not null } agent)
        {
            var absence = env.Options.IsSidecar ? "neither installed in this sidecar nor enabled in the cluster" : "not installed";
            return $"it requires the module {name}, which is {absence}";
        }

        if (range?.Contains(agent.Version) == false)
        {
            var found = agent.Version is "" ? "no version" : $"version {agent.Version}";
            return $"it requires the module {name} {range}, but that has {found}";
        }

        return env.Backend.EnabledModules.Contains(name)
            ? null
            : $"it requires the module {name}, which is disabled (run '{env.EnableCommand(name)}')";
    }
}
