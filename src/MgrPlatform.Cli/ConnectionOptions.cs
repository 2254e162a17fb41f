using System.CommandLine;

namespace MgrPlatform.Cli;

/// <summary>The options that select a cluster and a key, for the subcommands that are clients.</summary>
internal sealed class ConnectionOptions(
    string confHelp = "The cluster's ceph.conf; by default, the cluster of 'mgrp ceph'",
    string directoryHelp = "Use the dev cluster in this directory")
{
    private readonly Option<string> _directory = new("--dir") { Description = directoryHelp, HelpName = "dir" };

    private readonly Option<string>[] _options =
    [
        new("--conf", "-c") { Description = confHelp, HelpName = "file" },
        new("--cluster") { Description = "The cluster's name, as in /etc/ceph/NAME.conf", HelpName = "name" },
        new("--id") { Description = "The client ID to authenticate as; admin by default", HelpName = "id" },
        new("--name", "-n") { Description = "The same as a full name, such as client.mgrp", HelpName = "name" },
        new("--keyring", "-k") { Description = "The keyring with the client's key", HelpName = "file" },
        new("--mon-host", "-m") { Description = "Monitor addresses, instead of those in ceph.conf", HelpName = "addresses" },
    ];

    /// <summary>The subcommand's <c>--dir</c> names the directory for its own files.</summary>
    public bool HasOwnDirectory { get; init; }

    private Option<string>[] Options => HasOwnDirectory ? _options : [.. _options, _directory];

    public void AddTo(Command command) => Array.ForEach(Options, command.Options.Add);

    /// <summary>The given options, as <c>mgrp ceph</c> takes them.</summary>
    public string[] ToArguments(ParseResult parsed) =>
        [.. Options.SelectMany(option => parsed.GetValue(option) is { } value ? [option.Name, value] : Array.Empty<string>())];
}
