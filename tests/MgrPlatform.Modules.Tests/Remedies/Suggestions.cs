using System.Text.RegularExpressions;
using MgrPlatform.Modules.Tests.Packages;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Remedies;

/// <summary>Runs the command that a message suggests. <c>README.md</c> in this folder lists all remedies and their tests.</summary>
internal static partial class Suggestions
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The message of a command that must fail.</summary>
    public static async Task<string> ErrorOfAsync(this PackageHost host, string words, byte[]? input = null)
    {
        var result = await host.SayAsync(words, input);
        Assert.False(result.IsSuccess, $"{words}: {result.OutputText}");
        return result.Status;
    }

    /// <summary>Runs the last command in the message, which must succeed. The in-memory backend stands for the monitors.</summary>
    /// <param name="file">It is sent only if the command has <c>-i FILE</c>.</param>
    /// <param name="value">What the operator types for <c>N</c> or <c>URL</c>.</param>
    /// <returns>The command's output.</returns>
    public static async Task<string> FollowAsync(this PackageHost host, string message, byte[]? file = null, string value = "")
    {
        var suggested = Suggestion().Match(message);
        Assert.True(suggested.Success, message);
        string[] words = [.. suggested.Groups[1].Value.Split(' ').Select(word => word is "N" or "URL" ? value : word)];
        var backend = host.Test.Backend;
        switch (words)
        {
            case ["config", "set", "mgr", var key, var setting]:
                await backend.SetOptionAsync(key, setting, Token);
                return "";
            case ["config", "rm", "mgr", var key]:
                await backend.SetOptionAsync(key, null, Token);
                return "";
            case ["config-key", "rm", var key]:
                await backend.SetStoreAsync(key, null, Token);
                return "";
            case ["mgr", "module", "enable", var module]:
                backend.Enable(module);
                return "";
            case ["mgr", "module", "disable", var module]:
                backend.Disable(module);
                return "";
            case [.. var command, "-i", "FILE"]:
                return await host.AskAsync(string.Join(' ', command), file);
            case [.. var command, "-o", "FILE"]:
                return await host.AskAsync(string.Join(' ', command));
            default:
                return await host.AskAsync(string.Join(' ', words));
        }
    }

    /// <summary>For a remedy that takes effect in the background.</summary>
    public static Task UntilSucceedsAsync(this PackageHost host, string words, byte[]? input = null) => Eventually.SeeAsync(
        async () => await host.SayAsync(words, input) is { IsSuccess: false } failed ? $"failed: {failed.Status}" : "",
        static error => error.Length == 0,
        $"'{words}' succeeds",
        Token);

    public static Task UntilRepliesAsync(this PackageHost host, string version) => Eventually.SeeAsync(
        async () => (await host.SayAsync("hello")).OutputText, reply => reply == version, $"{version} runs", Token);

    /// <summary>The line of any health check that contains the text.</summary>
    public static Task<string> UntilReportedAsync(this PackageHost host, string text) =>
        Eventually.SeeAsync(() => DetailWith(host, text), static line => line.Length > 0, $"health reports '{text}'", Token);

    public static Task UntilClearedAsync(this PackageHost host, string text) =>
        Eventually.SeeAsync(() => DetailWith(host, text), static line => line.Length == 0, $"health omits '{text}'", Token);

    private static string DetailWith(PackageHost host, string text) => host.Test.Backend.Checks.Values
        .SelectMany(static check => check.Detail)
        .FirstOrDefault(line => line.Contains(text, StringComparison.Ordinal), "");

    [GeneratedRegex("'ceph ([^']+)'", RegexOptions.RightToLeft)]
    private static partial Regex Suggestion();
}
