namespace MgrPlatform.Monitor.Mkfs;

/// <summary>A monitor's data directory and the files in it.</summary>
public sealed record MonitorDirectory(string Path)
{
    /// <summary>The database that holds the cluster's committed state.</summary>
    public string Store => System.IO.Path.Combine(Path, "store.db");

    /// <summary>The key with which monitors authenticate each other. Any holder can act as a monitor, so the mode is 0600.</summary>
    public string Keyring => System.IO.Path.Combine(Path, "keyring");
}
