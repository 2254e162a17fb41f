using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Sandbox.Kernel;

namespace MgrPlatform.Modules.Sandbox;

/// <summary>
/// Recognizes a denied operation in the error texts of Python, Node.js, .NET and perror. The kernel reports denials only to the audit log,
/// which needs root. An operation that the sandbox allows is never blamed on it.
/// </summary>
internal static partial class DenialReader
{
    // The patterns have no timeout, because a stall of the thread would count too. Their cost is linear in the text: keep it so.
    private const int LongestText = 16 * 1024;
    private const RegexOptions Plain = RegexOptions.ExplicitCapture;
    private const string NoGrant = "no sandbox setting allows that";

    /// <param name="folder">The module's own directory, which is also its working directory.</param>
    public static Denial? Find(string text, PluginSandbox sandbox, LandlockRules rules, string folder)
    {
        // Python has the error at the end of a traceback, the others at the start.
        text = text.Length <= LongestText ? text : $"{text[..(LongestText / 2)]}\n{text[^(LongestText / 2)..]}";
        try
        {
            return !AnyDenial().IsMatch(text)
                ? null
                : FindProcess(text, sandbox) ?? FindFile(text, sandbox, rules, folder) ?? FindNetwork(text, sandbox);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null; // The text comes from the module, and may name anything.
        }
    }

    private static Denial? FindProcess(string text, PluginSandbox sandbox)
    {
        if (!NotPermitted().IsMatch(text))
        {
            return null;
        }

        if (!sandbox.Programs && ProgramStart().IsMatch(text))
        {
            return new Denial("start programs", "\"programs\": true");
        }

        if (Signal().IsMatch(text))
        {
            return new Denial("signal another process", null, NoGrant);
        }

        return sandbox.Write.IsEmpty && MetadataChange().IsMatch(text)
            ? new Denial("change the mode, owner or times of a file", "\"files\": {\"write\": [DIRECTORY]}", ", or copy only the content")
            : null;
    }

    private static Denial? FindFile(string text, PluginSandbox sandbox, LandlockRules rules, string folder)
    {
        if (DeniedPath().Match(text) is not { Success: true } match)
        {
            return null;
        }

        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(match.Groups["path"].Value, folder));
        if (rules.AllowsWriting(path))
        {
            return null;
        }

        if (Posix.TryStat(path, followLink: true) is { Mode: var mode } && (mode & 0xF000) == 0xC000)
        {
            return UnixSocket();
        }

        if (!Path.Exists(path))
        {
            // Reading would have failed with ENOENT.
            return Writing(path, Path.GetDirectoryName(path)!, folder);
        }

        if (rules.AllowsReading(path))
        {
            var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName;
            var isLinkOutside = target is not null && !rules.AllowsReading(target) && !sandbox.Read.Paths.Contains(path);
            return isLinkOutside ? Reading(target!) : Writing(path, path, folder);
        }

        return Reading(path);
    }

    private static Denial Reading(string path) =>
        new($"open {path}", $"\"files\": {{\"read\": [{Quote(path)}]}}", " (\"write\" instead of \"read\" for writing)");

    private static Denial Writing(string path, string grant, string folder) => SandboxPaths.IsWithin(path, folder)
        ? new Denial($"write {path}", null, "its own directory is read-only, so write to its data directory")
        : new Denial($"write {path}", $"\"files\": {{\"write\": [{Quote(grant)}]}}");

    private static Denial UnixSocket() => new("connect to a Unix socket", null, NoGrant);

    private static Denial? FindNetwork(string text, PluginSandbox sandbox)
    {
        var isLookup = sandbox.Connect.IsEmpty && FailedLookup().IsMatch(text);
        if (!isLookup && !DeniedSocket().IsMatch(text))
        {
            return null;
        }

        if (!isLookup && UnixAddress().IsMatch(text))
        {
            return UnixSocket();
        }

        var isListening = !isLookup && Listening().IsMatch(text);
        var granted = isListening ? sandbox.Listen : sandbox.Connect;
        int? port = ushort.TryParse(Port().Match(text).Groups["port"].ValueSpan, CultureInfo.InvariantCulture, out var read) ? read : null;
        if (granted.IsAny || (port is { } known && granted.Numbers.Contains(known)))
        {
            return null;
        }

        var number = port?.ToString(CultureInfo.InvariantCulture) ?? "PORT";
        var target = port is null ? "this port" : $"port {number}";
        return isListening
            ? new Denial($"listen on {target}", $"\"network\": {{\"listen\": [{number}]}}")
            : new Denial(isLookup ? "look up host names" : $"connect to {target}", $"\"network\": {{\"connect\": [{number}]}}");
    }

    private static string Quote(string text) => $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    [GeneratedRegex("denied|EACCES|EPERM|not permitted|name resolution|not known|EAI_AGAIN|ENOTFOUND|temporarily unavailable")]
    private static partial Regex AnyDenial();

    [GeneratedRegex(@"\[Errno 1\]|EPERM|Operation not permitted")]
    private static partial Regex NotPermitted();

    [GeneratedRegex(
        @"spawn\w{0,10} (\S+ )?EPERM|trying to start process|subprocess\.py|\b(v?fork|posix_spawnp?)[(:]", Plain)]
    private static partial Regex ProgramStart();

    [GeneratedRegex(@"\bkill(pg)?( EPERM|[(:])|Process\.Kill", Plain)]
    private static partial Regex Signal();

    [GeneratedRegex(@"\b[fl]?(chmod|chown|utimes?|copyfile)\b|SetUnixFileMode|SetLastWriteTime", Plain)]
    private static partial Regex MetadataChange();

    [GeneratedRegex(
        """
        \[Errno\ 13\]\ Permission\ denied:\ b?'(?<path>[^'\n]{1,1000})'
        | EACCES:\ permission\ denied,\ \w+\ '(?<path>[^'\n]{1,1000})'
        | Access\ to\ the\ path\ '(?<path>[^'\n]{1,1000})'\ is\ denied
        | (^|[\s'])(?<path>/[^\s:']{1,1000})'?:\ Permission\ denied
        | spawn\w{0,10}\ (?<path>/\S{1,1000})\ EACCES
        """,
        Plain | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex DeniedPath();

    [GeneratedRegex(
        """
        \[Errno\ 13\]\ Permission\ denied(?!:)
        | \b(connect|listen|bind|send)\ EACCES
        | SocketException(\ \(13\))?:\ Permission\ denied
        | Permission\ denied\ \(?\S{1,300}:[0-9]
        | (EACCES|socket|connect|bind|listen):\ Permission\ denied
        """,
        Plain | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex DeniedSocket();

    [GeneratedRegex(
        @"failure in name resolution|Name or service not known|getaddrinfo (EAI_AGAIN|ENOTFOUND)|"
            + @"(ENOTFOUND:|SocketException[^\n]{0,30}:) Resource temporarily unavailable",
        Plain)]
    private static partial Regex FailedLookup();

    [GeneratedRegex(@"AF_UNIX|(EACCES|Permission denied) /|\.connect\(['""]/", Plain)]
    private static partial Regex UnixAddress();

    [GeneratedRegex(
        @"\b(listen|bind)( EACCES|[(:])|\.(Do)?Bind\(|TcpListener|HttpListener|socketserver\.py|create_server",
        Plain)]
    private static partial Regex Listening();

    [GeneratedRegex(
        @"(EACCES|[Pp]ermission denied|temporarily unavailable|not known|\nAddress:) \(?\S{0,300}:(?<port>[0-9]{1,5})\b|"
            + @"\.(connect|bind)\(\([^\n]{1,300}, (?<port>[0-9]{1,5})\)\)",
        Plain)]
    private static partial Regex Port();
}
