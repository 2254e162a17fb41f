using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Decides whether the cluster accepts a package with its signature, or without one.</summary>
internal sealed class PackageTrust(PackageOptions options, PackageCache cache)
{
    private const string HowToSign = "sign the package with 'mgrp module sign FILE --key KEY'";

    /// <summary>Whether the index that comes with mgrp lists this package.</summary>
    public bool IsBundled(string sha256) => File.Exists(options.BundledIndex)
        && PackageIndex.Parse(File.ReadAllBytes(options.BundledIndex)).Modules.Any(entry => entry.Sha256 == sha256);

    /// <param name="sha256">A package in the cache.</param>
    /// <inheritdoc cref="Admit(PackageRecords, PackageReader, string, bool)"/>
    public string Admit(PackageRecords records, string sha256)
    {
        using var package = PackageReader.Open(cache.ArchiveOf(sha256));
        return Admit(records, package, sha256, isFromPlainIndex: false);
    }

    /// <param name="isFromPlainIndex">Its checksum came over HTTP too, so an attacker on the network could have chosen both.</param>
    /// <returns>A note about the signature, to print after the package's name.</returns>
    /// <exception cref="CommandException">The cluster does not accept the package.</exception>
    public string Admit(PackageRecords records, PackageReader package, string sha256, bool isFromPlainIndex)
    {
        var isSigned = !package.Signature.IsEmpty;
        if (isSigned && PackageSigner.Of(package, records.TrustedKeys).Name is { } signer)
        {
            return $" (signed by {signer})";
        }

        if (isSigned && (records.RequiresSignature || records.TrustedKeys.Any()))
        {
            throw Refusal(
                "the package was changed after it was signed, or its key is not trusted; see 'ceph module trust ls'. "
                    + "If you trust the signer, add the public key with 'ceph module trust add NAME -i FILE'");
        }

        if (records.RequiresSignature)
        {
            throw Refusal($"this cluster accepts signed packages only; {HowToSign}");
        }

        if (records.ExpectsSignature && !IsKnown())
        {
            throw Refusal(
                $"the package has no signature, which this cluster requires because it trusts a key; {HowToSign}. "
                    + "To accept unsigned packages, run 'ceph module trust require off'");
        }

        if (isFromPlainIndex && !records.AllowsUnsigned && !IsKnown())
        {
            throw Refusal(
                "the index uses http, so a package from it needs a trusted signature or --sha256. Get the checksum from the "
                    + "package's author, or use an https index. To accept such packages, run 'ceph module trust require off'");
        }

        return isSigned ? " (signature not verified: no key is trusted)" : "";

        bool IsKnown() => records.IsStored(package.Contents.Name, sha256) || IsBundled(sha256);
    }

    /// <param name="sha256">A package in the cache.</param>
    public bool IsSigned(string sha256)
    {
        using var package = PackageReader.Open(cache.ArchiveOf(sha256));
        return !package.Signature.IsEmpty;
    }

    private static CommandException Refusal(string message) => new(Errno.PermissionDenied, message);
}
