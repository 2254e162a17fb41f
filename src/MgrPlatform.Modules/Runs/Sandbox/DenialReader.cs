using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Sandbox.Kernel;

namespace MgrPlatform.Modules.Runs.Sandbox;

/// <summary>
/// Recognizes a denied operation in the error texts of Python, Node.js, .NET and perror. The kernel reports denials only to the audit log,
/// which needs root. An operation that the sandbox allows is never blamed on it.
/// </summary>
internal static partial class DenialReader
{
    // The patterns have no timeout, because a stall of the thread would count too. Their cost is linear in the text: keep it so.
    private const int MaxTextLength = 16 * 1024;
    private const RegexOptions Plain = RegexOptions.ExplicitCapture;
    private const string NoGrant = "no sandbox setting allows that";

    // It is conditional, because such a call often fails before the module has declared its mounts.
    private const string MountNote = ". If the module mounts this application, remove the call that starts its server instead, "
        + "because that port would need no API key";

    /// <param name="folder">The module's own directory, which is also its working directory.</param>
    /// <param name="hasBroker">The manager changes the metadata of writable files for the module.</param>
    public static Denial? Find(string text, PluginSandbox sandbox, LandlockRules rules, string folder, bool hasBroker)
    {
        // Python has the error at the end of a traceback, the others at the start.
        text = text.Length <= MaxTextLength ? text : $"{text[..(MaxTextLength / 2)]}\n{text[^(MaxTextLength / 2)..]}";
        try
        {
            if (!AnyDenial().IsMatch(text))
            {
                return null;
            }

            return FindProcess(text, sandbox)
                ?? FindMetadata(text, sandbox, rules, folder, hasBroker)
                ?? FindUngrantable(text)
                ?? FindPackage(text, rules, folder)
                ?? FindFile(text, sandbox, rules, folder)
                ?? FindNetwork(text, sandbox);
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

        return Signal().IsMatch(text) ? new Denial("signal another process", null, NoGrant) : null;
    }

    private static Denial? FindMetadata(string text, PluginSandbox sandbox, LandlockRules rules, string folder, bool hasBroker)
    {
        const string Change = "change the mode, owner or times of";
        if (!NotPermitted().IsMatch(text) || !MetadataChange().IsMatch(text))
        {
            return null;
        }

        if (!hasBroker)
        {
            const string Note = "this host cannot allow that for single files, so copy only the content";
            return sandbox.Write.IsEmpty ? new Denial($"{Change} a file", null, Note) : null;
        }

        if (UnchangedPath().Match(text) is not { Success: true } match)
        {
            return new Denial($"{Change} a file", null, "that works only in its data directory and in the paths of \"files.write\"");
        }

        var path = FullPath(match.Groups["path"], folder);
        return rules.AllowsWriting(path) ? null : Writing(path, path, folder) with { Operation = $"{Change} {path}" };
    }

    /// <summary>These errors look like a denied file or port, but granting that would not help.</summary>
    private static Denial? FindUngrantable(string text)
    {
        if (NamedMemory().IsMatch(text))
        {
            const string Note = "use multiprocessing's start method 'fork' with Lock, Queue or Array, or map a file in its data directory";
            return new Denial("create named semaphores or shared memory", null, Note);
        }

        return SymbolicLink().IsMatch(text) ? new Denial("create symbolic links", null, NoGrant) : null;
    }

    private static string FullPath(Group path, string folder) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path.Value, folder));

    /// <summary>Node.js reads a package.json before each import. A grant would put a local path into the package.</summary>
    private static Denial? FindPackage(string text, LandlockRules rules, string folder)
    {
        if (PackageConfig().Match(text) is not { Success: true } match)
        {
            return null;
        }

        var path = FullPath(match.Groups["path"], folder);
        if (rules.AllowsReading(Posix.RealPath(path) ?? path))
        {
            return null;
        }

        if (path.Contains("/node_modules/", StringComparison.Ordinal))
        {
            const string Note = "list the library under \"dependencies\" in the module's package.json, "
                + "and install the module on a manager as a package from 'mgrp module pack'";
            return new Denial($"open {path}", null, Note);
        }

        return Posix.IsWithin(folder, Path.GetDirectoryName(path)!)
            ? new Denial($"open {path}", null, "give the module its own package.json, so that Node.js does not search above its directory")
            : Reading(path);
    }

    private static Denial? FindFile(string text, PluginSandbox sandbox, LandlockRules rules, string folder)
    {
        if (DeniedPath().Match(text) is not { Success: true } match)
        {
            return null;
        }

        var path = FullPath(match.Groups["path"], folder);
        var isCopy = match.Groups["call"].Value == "copyfile";
        if (match.Groups["target"].Success && (isCopy ? rules.AllowsReading(path) : rules.AllowsWriting(path)))
        {
            // The source of the copy or rename is allowed.
            return ChangingEntry(FullPath(match.Groups["target"], folder), rules, folder);
        }

        if ((match.Groups["target"].Success && !isCopy) || Removal().IsMatch(text))
        {
            return ChangingEntry(path, rules, folder);
        }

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

    /// <summary>Creating, renaming or removing a file needs a grant for its directory.</summary>
    private static Denial? ChangingEntry(string path, LandlockRules rules, string folder)
    {
        var directory = Path.GetDirectoryName(path) ?? path;
        return rules.AllowsWriting(directory) ? null : Writing(path, directory, folder);
    }

    private static Denial Reading(string path) => new(
        $"open {path}",
        $"\"files\": {{\"read\": [{Quote(path)}]}}",
        path.EndsWith("keyring", StringComparison.Ordinal)
            ? ", but that gives the module all the rights of this key, whatever its capabilities are"
            : " (\"write\" instead of \"read\" for writing)");

    private static Denial Writing(string path, string grant, string folder) => Posix.IsWithin(path, folder)
        ? new Denial($"write {path}", null, "its own directory is read-only, so write to its data directory")
        : new Denial($"write {path}", $"\"files\": {{\"write\": [{Quote(grant)}]}}");

    private static Denial UnixSocket() => new("use a Unix socket", null, NoGrant);

    private static Denial? FindNetwork(string text, PluginSandbox sandbox)
    {
        if (InterfaceList().IsMatch(text))
        {
            return sandbox.Connect.IsEmpty && sandbox.Listen.IsEmpty
                ? new Denial("list the network interfaces", "\"network\": {\"connect\": [PORT]}", " (any network grant allows that)")
                : null;
        }

        var isLookup = sandbox.Connect.IsEmpty && FailedLookup().IsMatch(text);
        if (!isLookup && !(DeniedSocket().IsMatch(text) && NetworkWord().IsMatch(text)))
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
            ? new Denial($"listen on {target}", $"\"network\": {{\"listen\": [{number}]}}", granted.IsEmpty ? MountNote : "")
            : new Denial(isLookup ? "look up host names" : $"connect to {target}", $"\"network\": {{\"connect\": [{number}]}}");
    }

    private static string Quote(string text) => $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    [GeneratedRegex(
        "denied|EACCES|EPERM|not permitted|name resolution|not known|EAI_AGAIN|ENOTFOUND|temporarily unavailable|system error 13")]
    private static partial Regex AnyDenial();

    [GeneratedRegex(@"Cannot read package config (?<path>/[^\n]{1,1000}?package\.json): permission denied", Plain)]
    private static partial Regex PackageConfig();

    [GeneratedRegex(@"uv_interface_addresses returned Unknown system error 13\b|\b(if_nameindex|net_if_addrs)\(", Plain)]
    private static partial Regex InterfaceList();

    [GeneratedRegex(@"\[Errno 1\]|EPERM|Operation not permitted")]
    private static partial Regex NotPermitted();

    [GeneratedRegex(
        @"spawn\w{0,10} (\S+ )?EPERM|trying to start process|subprocess\.py|\b(v?fork|posix_spawnp?)[(:]", Plain)]
    private static partial Regex ProgramStart();

    [GeneratedRegex(@"\bkill(pg)?( EPERM|[(:])|Process\.Kill", Plain)]
    private static partial Regex Signal();

    [GeneratedRegex(@"\b[fl]?(chmod(_func)?|chown|utimes?|copyfile)\b|shutil\.Error|SetUnixFileMode|SetLastWriteTime", Plain)]
    private static partial Regex MetadataChange();

    [GeneratedRegex(@"(not permitted(: b?|, \w{1,20} )|Access to the path )'(?<path>[^'\n]{1,1000})'(?! ->)", Plain)]
    private static partial Regex UnchangedPath();

    [GeneratedRegex(@"_multiprocessing\.SemLock\(|\b(shm|sem)_open[(:]|Permission denied: '/psm_", Plain)]
    private static partial Regex NamedMemory();

    [GeneratedRegex(@"\bos\.symlink\(|denied, symlink '|\.CreateSymbolicLink\(", Plain)]
    private static partial Regex SymbolicLink();

    [GeneratedRegex(@"\bos\.(remove|unlink|rmdir)\(|denied, (unlink|rmdir) '|FileSystem\.DeleteFile\(", Plain)]
    private static partial Regex Removal();

    [GeneratedRegex(@"(?i)sock|connect|bind|listen|send|urlopen|http|fetch|EACCES|\nAddress:|:[0-9]{1,5}\)", Plain)]
    private static partial Regex NetworkWord();

    [GeneratedRegex(
        """
        \[Errno\ 13\]\ Permission\ denied:\ b?'(?<path>[^'\n]{1,1000})' (\ ->\ b?'(?<target>[^'\n]{1,1000})')?
        | EACCES:\ permission\ denied,\ (?<call>\w+)\ '(?<path>[^'\n]{1,1000})' (\ ->\ '(?<target>[^'\n]{1,1000})')?
        | Access\ to\ the\ path\ '(?<path>[^'\n]{1,1000})'\ is\ denied
        | '(?<path>/[^'\n]{1,1000})':\ Permission\ denied
        | (^|\n|:\ )(?<path>/[^\n:']{1,1000}):\ Permission\ denied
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

    [GeneratedRegex(@"AF_UNIX|multiprocessing/(managers|forkserver)\.py|(EACCES|Permission denied) /|\.connect\(['""]/", Plain)]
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
