using System.CommandLine;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Packages;

/// <summary><c>mgrp module pack</c>, <c>sign</c> and <c>index</c>.</summary>
internal static class PackageSubcommands
{
    public static Command Pack() => new PackCommand().Create();

    public static Command Sign()
    {
        var path = new Argument<string>("package") { Description = "A .mgrp file from 'mgrp module pack'; it is signed in place" };
        var pem = new Option<string>("--key") { Description = "Private ECDSA key in PEM format", HelpName = "file", Required = true };
        return Subcommand(
            new Command("sign", "Sign a package with a private key") { path, pem },
            async (parsed, cancellationToken) =>
            {
                var file = await File.ReadAllBytesAsync(parsed.GetRequiredValue(pem), cancellationToken);
                using var key = PackageSignature.ReadPrivateKey(file);
                PluginManifest manifest;
                using (var package = PackageReader.Open(parsed.GetRequiredValue(path)))
                {
                    manifest = package.ReadManifest(cancellationToken);
                }

                PackageWriter.Sign(parsed.GetRequiredValue(path), key);
                var fingerprint = PackageSignature.Fingerprint(key);
                return Describe(parsed.GetRequiredValue(path), fingerprint is null ? "signed" : $"signed with key {fingerprint}", manifest);
            });
    }

    public static Command Index()
    {
        var folder = new Argument<string>("folder") { Description = "Directory that contains .mgrp files" };
        return Subcommand(
            new Command("index", "Write the index.json of a package directory, for 'ceph module search'") { folder },
            async (parsed, cancellationToken) =>
            {
                var index = PackageIndex.Of(parsed.GetRequiredValue(folder));
                var file = Path.GetFullPath(Path.Combine(parsed.GetRequiredValue(folder), PackageIndex.FileName));
                await File.WriteAllBytesAsync(file + ".new", index.ToJson(), cancellationToken);
                Posix.ReplaceFile(file + ".new", file); // Replace it atomically, because a web server may be serving it.
                return $"Packages in {file}: {index.Modules.Count}\n\n  ceph module index set URL    (or its path on the manager hosts)";
            });
    }

    public static string Describe(string package, string what, PluginManifest? manifest)
    {
        var (size, checksum) = (new FileInfo(package).Length, Checksum.OfFile(package));
        var source = size > PackageContents.MaxStoredBytes
            ? $"--url URL --sha256 {checksum}    (too large to be stored by the monitors)"
            : $"-i {package}";
        return $"{package}: {what}, {(size + 1023) / 1024} KiB, sha256 {checksum}\n\n"
            + $"Install it on an mgrp manager, or with 'mgrp ceph --dir DIR' in a sidecar:\n"
            + $"  ceph module install {(manifest?.Sandbox is null ? "--grant " : "")}{source}";
    }

    public static Command Subcommand(Command command, Func<ParseResult, CancellationToken, Task<string>> run)
    {
        command.SetAction(async (parsed, cancellationToken) =>
        {
            try
            {
                parsed.InvocationConfiguration.Output.WriteLine(await run(parsed, cancellationToken));
            }
            catch (Exception error) when (error is CommandException or IOException or UnauthorizedAccessException)
            {
                throw new CommandLineException(error.Message, ExitCode.Failure);
            }
        });
        return command;
    }
}
