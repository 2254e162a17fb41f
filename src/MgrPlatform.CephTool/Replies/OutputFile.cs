using System.Runtime.InteropServices;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Linux;

namespace MgrPlatform.CephTool.Replies;

/// <summary>The file that <c>-o</c> names. <c>--setuser</c> and <c>--setgroup</c> set its owner.</summary>
internal static class OutputFile
{
    private const uint Unchanged = Accounts.Unchanged;

    /// <returns>Null for stdout.</returns>
    /// <exception cref="CommandLineException">The file cannot be created, or its owner cannot be set.</exception>
    public static FileStream? Open(CephArguments arguments)
    {
        if (arguments.OutputFile is null or "-")
        {
            return null;
        }

        var user = FindId("user", arguments.Connection.Overrides.GetValueOrDefault("setuser"));
        var group = FindId("group", arguments.Connection.Overrides.GetValueOrDefault("setgroup"));
        FileStream file;
        try
        {
            file = new FileStream(arguments.OutputFile, FileMode.Create, FileAccess.Write);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandLineException($"ceph: cannot write the output file: {error.Message}", ExitCode.Failure);
        }

        if ((user != Unchanged || group != Unchanged) && !Accounts.TryChangeOwner(file.SafeFileHandle, user, group))
        {
            var reason = Marshal.GetLastPInvokeErrorMessage();
            file.Dispose();
            throw new CommandLineException($"ceph: cannot change the owner of {arguments.OutputFile}: {reason}", ExitCode.Failure);
        }

        return file;
    }

    private static uint FindId(string kind, string? name)
    {
        if (string.IsNullOrEmpty(name))
        {
            return Unchanged;
        }

        var known = kind == "user" ? Accounts.FindUser(name)?.Id : Accounts.FindGroup(name);
        if (known is not null)
        {
            return known.Value;
        }

        return uint.TryParse(name, out var id)
            ? id
            : throw new CommandLineException($"ceph: --set{kind}: there is no {kind} '{name}' on this host", ExitCode.Failure);
    }
}
