namespace MgrPlatform.DevHost;

/// <summary>Daemons that are stopped and started by name. Each call returns a line to print.</summary>
public interface IDaemonGroup
{
    IReadOnlyList<string> Names { get; }

    string Summary { get; }

    /// <summary>Starts one that does not run.</summary>
    Task<string> StartAsync(string name, CancellationToken cancellationToken);

    /// <summary>Stops one as SIGTERM would.</summary>
    Task<string> StopAsync(string name, CancellationToken cancellationToken);
}
