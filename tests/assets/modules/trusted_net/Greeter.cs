using MgrPlatform.PluginSdk;

namespace Trusted;

public sealed class Greeter : MgrModule
{
    [ModuleCommand("trusted environment", Permission = "r", Description = "Print a variable and the working directory")]
    public string Surroundings() => $"{Environment.GetEnvironmentVariable("MGRP_TEST_HOST_ISOLATION")} {Environment.CurrentDirectory}";

    [ModuleCommand("trusted length", Permission = "r", Description = "Print the length of the text")]
    public string Length(string text) => $"{text.Length}";

    [ModuleCommand("trusted calls", Description = "Make many calls at once")]
    public async Task<string> CallsAsync(CancellationToken cancellationToken)
    {
        var keys = Enumerable.Range(0, 1000).Select(number => $"key{number}").ToList();
        await Task.WhenAll(keys.Select(key => Host.Store.SetAsync(key, "set", cancellationToken)));
        return $"{keys.Count(key => Host.Store.Get(key) == "set")}";
    }
}
