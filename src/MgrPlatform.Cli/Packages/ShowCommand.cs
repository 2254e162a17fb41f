using System.CommandLine;
using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Packages;

/// <summary><c>mgrp module show</c>. It unpacks nothing, runs none of the package's code, and does not send the package anywhere.</summary>
internal sealed class ShowCommand
{
    private readonly Argument<string> _package = new("package") { Description = "A .mgrp file" };

    private readonly Option<string[]> _keys = new("--key")
    {
        Description = "Public key in PEM format to verify the signature with, besides the cluster's; may be repeated", HelpName = "file",
    };

    private readonly Option<string> _against = new("--against")
    {
        Description = "Compare with this package instead of the version in the cluster", HelpName = "package",
    };

    private readonly ConnectionOptions _connection = new();

    private readonly Option<bool> _offline = new("--offline") { Description = "Do not contact a cluster" };

    private readonly Option<string> _format = new Option<string>("--format", "-f")
    {
        Description = "Output format", DefaultValueFactory = static _ => "plain",
    }.AcceptOnlyFromAmong("plain", "json", "json-pretty");

    public static Command Create()
    {
        var subcommand = new ShowCommand();
        var command = new Command("show", "Show a package's signer, capabilities and sandbox, and how they differ from the installed ones")
        {
            subcommand._package, subcommand._keys, subcommand._against, subcommand._offline, subcommand._format,
        };
        subcommand._connection.AddTo(command);
        return PackageSubcommands.Subcommand(command, subcommand.RunAsync);
    }

    private static PluginManifest ReadOther(string path, string module, CancellationToken cancellationToken)
    {
        using var other = PackageReader.Open(path);
        return other.Contents.Name == module
            ? other.ReadManifest(cancellationToken)
            : throw new CommandException(Errno.Invalid, $"{path} is a package of '{other.Contents.Name}', not of '{module}'");
    }

    private async Task<string> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var path = parsed.GetRequiredValue(_package);
        using var package = PackageReader.Open(path);
        var manifest = package.ReadManifest(cancellationToken);
        List<(string Name, byte[] Key)> keys = [];
        foreach (var file in parsed.GetValue(_keys) ?? [])
        {
            keys.Add((file, PackageSignature.ReadPublicKey(await File.ReadAllBytesAsync(file, cancellationToken), "--key")));
        }

        AccessDifference? difference = null;
        if (parsed.GetValue(_against) is { } other)
        {
            var before = ModuleAccess.Of(ReadOther(other, manifest.Name, cancellationToken));
            difference = AccessDifference.Between(before, ModuleAccess.Of(manifest));
        }
        else if (await AskClusterAsync(parsed, manifest.Name, cancellationToken) is { } installed)
        {
            difference = AccessDifference.Between(installed.Access, ModuleAccess.Of(manifest));
            keys.AddRange(installed.TrustedKeys);
        }

        var report = new PackageReport(manifest, Checksum.OfFile(path), PackageSigner.Of(package, keys), difference);
        var format = parsed.GetRequiredValue(_format);
        if (format != "plain")
        {
            return Encoding.UTF8.GetString(JsonBytes.Write(json => json.WriteValue(report.ToData()), format == "json-pretty").Span);
        }

        return report.ToText() + (difference is { From: null } ? $"\n\n{manifest.Name} is not installed in the cluster." : "");
    }

    /// <returns>Null when there is no cluster to ask. That is an error only if the operator named one.</returns>
    private async Task<InstalledModule?> AskClusterAsync(ParseResult parsed, string module, CancellationToken cancellationToken)
    {
        var connection = _connection.ToArguments(parsed);
        try
        {
            return parsed.GetValue(_offline) ? null : await InstalledModule.ReadAsync(module, connection, cancellationToken);
        }
        catch (CommandLineException error) when (connection is [])
        {
            parsed.InvocationConfiguration.Error.WriteLine(
                ControlCharacters.Replace($"mgrp: not compared with an installed version: {error.Message}"));
            return null;
        }
    }
}
