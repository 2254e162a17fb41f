using System.Text;
using System.Text.RegularExpressions;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Linux;

namespace MgrPlatform.CephTool.Replies;

/// <summary>The file that <c>-o</c> names. <c>--setuser</c> and <c>--setgroup</c> set its owner.</summary>
internal sealed partial class ReplyFile(OutputFile file, string command) : IDisposable
{
    private const int MaxScannedBytes = 1 << 20;

    /// <returns>Null for stdout.</returns>
    /// <exception cref="CommandLineException">The file cannot be created, or its owner cannot be set.</exception>
    public static ReplyFile? Open(CephArguments arguments)
    {
        if (arguments.OutputFile is null or "-")
        {
            return null;
        }

        var user = FindId("user", arguments.Connection.Overrides.GetValueOrDefault("setuser"));
        var group = FindId("group", arguments.Connection.Overrides.GetValueOrDefault("setgroup"));
        return new ReplyFile(new OutputFile(arguments.OutputFile, user, group), string.Join(' ', arguments.Words));
    }

    /// <summary>A command that fails without output leaves the file alone.</summary>
    public void Write(ReadOnlyMemory<byte> output, bool isSuccess)
    {
        if (isSuccess || !output.IsEmpty)
        {
            file.Write(output, MayBeSecret(command, output.Span));
        }
    }

    public void Dispose() => file.Dispose();

    /// <summary>Other files keep the usual mode, because another user often reads them, such as a monmap or a ceph.conf.</summary>
    internal static bool MayBeSecret(string command, ReadOnlySpan<byte> output) =>
        SecretCommand().IsMatch(command)
        || SecretText().IsMatch(Encoding.Latin1.GetString(output[..Math.Min(output.Length, MaxScannedBytes)]));

    [GeneratedRegex("(?i)pass|secret|key|token|cred|auth|login|bootstrap|^module export|^config (dump|get|log|show)")]
    private static partial Regex SecretCommand();

    /// <summary>A Ceph key, a PEM key, or a JSON member that is named like a secret.</summary>
    [GeneratedRegex("""A[Qg][A-D][A-Za-z0-9+/]{35}(==|[A-Za-z0-9+/]{21}=)|PRIVATE KEY|(?i:(password|secret|token|_key)": ?"[^"])""")]
    private static partial Regex SecretText();

    private static uint FindId(string kind, string? name)
    {
        if (string.IsNullOrEmpty(name))
        {
            return Accounts.Unchanged;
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
