namespace MgrPlatform.Modules.Data.Storage;

/// <summary>The part of the monitors' key-value store that belongs to the managers.</summary>
public interface IClusterStore
{
    /// <summary>The modules' key-value pairs, full keys: <c>mgr/&lt;module&gt;/&lt;key&gt;</c>.</summary>
    KeySnapshot Store { get; }

    /// <summary>
    /// Stores or (null) removes a key. Completes when it is durable, and <see cref="Store"/> and the subscribers have the change.
    /// </summary>
    Task SetStoreAsync(string key, string? value, CancellationToken cancellationToken);

    /// <summary>The keys that begin with a prefix, as the monitors have them now. <see cref="Store"/> may be a moment behind.</summary>
    Task<KeySnapshot> ReadStoreAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>
    /// Asks the monitors whether this manager is active. If it is, its successor will see everything that it has stored so far.
    /// </summary>
    /// <returns>The current epoch of the manager map, or null when this manager is not active in it.</returns>
    Task<uint?> ConfirmActiveAsync(CancellationToken cancellationToken);
}
