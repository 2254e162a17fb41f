using MgrPlatform.Configuration;
using MgrPlatform.Manager.Settings;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Tests;

public sealed class LogVerbosityTests
{
    private const string Daemon = "MgrPlatform.Manager.Hosting.ManagerDaemon";
    private const string Connection = "MgrPlatform.Messenger.MessengerEndpoint";

    private readonly LogVerbosity _verbosity = new(LogLevel.Information);
    private readonly ConfigSnapshot _options = new(ManagerKeys.All);

    [Theory]
    [InlineData("0", LogLevel.Warning)]
    [InlineData("2/5", LogLevel.Information)]
    [InlineData("5", LogLevel.Debug)]
    [InlineData("20/20", LogLevel.Trace)]
    public void A_higher_debug_mgr_level_logs_more(string value, LogLevel min)
    {
        _verbosity.Follow(_options.With(ConfigLevel.Override, "debug_mgr", value));

        Assert.Equal(min, MinLevel(Daemon));
        Assert.Equal(min, MinLevel(Connection));
    }

    [Fact]
    public void The_connections_have_a_level_of_their_own_when_debug_ms_is_set()
    {
        _verbosity.Follow(_options.With(ConfigLevel.Override, "debug_ms", "1"));

        Assert.Equal((LogLevel.Information, LogLevel.Debug), (MinLevel(Daemon), MinLevel(Connection)));
    }

    [Fact]
    public void Unsetting_the_debug_options_restores_the_initial_levels()
    {
        _verbosity.Follow(_options.With(ConfigLevel.Override, "debug_mgr", "20"));
        _verbosity.Follow(_options);

        Assert.Equal(LogLevel.Information, MinLevel(Daemon));
    }

    private LogLevel MinLevel(string category) => Enum.GetValues<LogLevel>().First(level => _verbosity.Includes(category, level));
}
