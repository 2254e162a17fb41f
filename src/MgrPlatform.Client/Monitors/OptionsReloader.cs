using Microsoft.Extensions.Logging;

namespace MgrPlatform.Client.Monitors;

/// <summary>Runs <see cref="MonitorClientOptions.Reload"/> outside the client's loop, because files and DNS can block.</summary>
internal sealed partial class OptionsReloader(MonitorClientOptions options, Action<MonitorClientInput> post, ILogger logger)
{
    private Task _reading = Task.CompletedTask;
    private string _problem = "";

    /// <summary>Does nothing while an earlier call is still reading. Only the client's loop calls this.</summary>
    public void Start()
    {
        if (_reading.IsCompleted)
        {
            _reading = Task.Run(ReadAsync);
        }
    }

    [LoggerMessage(EventId = 1510, Level = LogLevel.Warning, Message = "Cannot read the configuration and the key again: {Problem}")]
    private static partial void NotReloaded(ILogger logger, string problem);

    private async Task ReadAsync()
    {
        try
        {
            var current = await options.Reload!(CancellationToken.None);
            _problem = "";
            post(new MonitorClientInput.Reloaded(current.Key, current.Seeds));
        }
        catch (Exception error) when (error is ClientException or IOException or UnauthorizedAccessException)
        {
            if (error.Message != _problem)
            {
                _problem = error.Message;
                NotReloaded(logger, _problem);
            }
        }
    }
}
