using System.Collections.Concurrent;
using MgrPlatform.Commands;
using MgrPlatform.Contract.Replies;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>What <c>module info</c> shows about a module's package. Safe from any thread.</summary>
internal sealed class InstalledPackages(HostEnvironment env, PackageCache cache, PackageReviewer reviewer)
{
    // By module. The console polls 'module info', and a package's list of files can have megabytes.
    private readonly ConcurrentDictionary<string, (string Inputs, PackageSigner Signer)> _signers = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Rollback> _rollbacks = new(StringComparer.Ordinal);

    /// <returns>Null for a module that is loaded from a folder.</returns>
    public ModulePackageData? ToData(string module)
    {
        if (Find(module) is not var (installation, signer))
        {
            return null;
        }

        return new ModulePackageData
        {
            Version = installation.Current.Version,
            Sha256 = installation.Current.Sha256,
            Signed = signer?.IsSigned,
            Signer = signer?.Name,
            PreviousVersion = installation.Previous?.Version,
            Watched = installation.Watch is not null,
            RollbackNeeds = installation.Previous is { } previous ? FindRollbackFlags(module, installation.Current, previous) : null,
        };
    }

    public IEnumerable<(string Label, string Value)> Describe(string module)
    {
        if (Find(module) is not var (installation, signer))
        {
            yield break;
        }

        var watched = installation.Watch is null ? "" : "; the upgrade is still being watched";
        yield return ("Package:", $"{installation.Current.Version}, SHA-256 {installation.Current.Sha256}{watched}");
        yield return ("Signer:", signer?.ToString() ?? "unknown (this manager does not have the package)");
        yield return ("Previous version:", installation.Previous?.Version ?? "");
    }

    /// <summary>The flags without which <c>module rollback</c> is refused; null if this manager has not fetched that package.</summary>
    private List<string>? FindRollbackFlags(string module, StoredPackage current, StoredPackage previous)
    {
        if (FindRollback(module, current, previous) is not var (_, code, needsGrant))
        {
            return null;
        }

        List<string> flags = needsGrant ? ["grant"] : [];
        var data = new StoredData(env.Backend.Store, module);
        var plan = DataPlan.Decide(code, data, new DataPolicy(DataPolicy.Kind.Command), env.Options.MaxStoreCopyBytes);
        if (plan is { IsDowngrade: true, Refusal: not null })
        {
            flags.Add(plan.RestorableCopy is null ? "force" : "restore_data");
        }

        return flags;
    }

    private Rollback? FindRollback(string module, StoredPackage current, StoredPackage previous)
    {
        var records = new PackageRecords(env.Backend.Store);
        var sandbox = OperatorSandbox.Of(module, env.Backend.Options);
        var inputs = $"{current.Sha256} {previous.Sha256} {records.RequiresSandbox} {sandbox.IsImposed} {sandbox.IsOff}";
        if (_rollbacks.TryGetValue(module, out var known) && known.Inputs == inputs)
        {
            return known;
        }

        return cache.PluginOf(module, previous.Sha256) is { Manifest: { } manifest } code
            ? _rollbacks[module] = new Rollback(inputs, code, reviewer.RollbackNeedsGrant(records, module, manifest, current))
            : null;
    }

    private (Installation Installation, PackageSigner? Signer)? Find(string module)
    {
        var records = new PackageRecords(env.Backend.Store);
        try
        {
            return records.Find(module) is { } found ? (found, FindSigner(records, module, found.Current.Sha256)) : null;
        }
        catch (CommandException)
        {
            return null; // Health reports a record that cannot be read.
        }
    }

    /// <summary>Uses the keys that are trusted now, so that it also works for a package that mgrp 0.2 installed.</summary>
    private PackageSigner? FindSigner(PackageRecords records, string module, string sha256)
    {
        var keys = records.TrustedKeys.ToList();
        var inputs = string.Join(' ', keys.Select(static key => $"{key.Name}={Convert.ToBase64String(key.Key)}").Prepend(sha256));
        if (_signers.TryGetValue(module, out var known) && known.Inputs == inputs)
        {
            return known.Signer;
        }

        try
        {
            using var package = PackageReader.Open(cache.ArchiveOf(sha256));
            var signer = PackageSigner.Of(package, keys);
            _signers[module] = (inputs, signer);
            return signer;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CommandException)
        {
            return null;
        }
    }

    private sealed record Rollback(string Inputs, Plugin Code, bool NeedsGrant);
}
