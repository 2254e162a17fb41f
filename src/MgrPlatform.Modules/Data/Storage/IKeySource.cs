namespace MgrPlatform.Modules.Data.Storage;

/// <summary>Where the keys of a <see cref="ClusterKeys"/> are stored. A null value is a key that does not exist.</summary>
public interface IKeySource
{
    /// <summary>Completes when the change is committed.</summary>
    Task WriteAsync(string key, string? value, CancellationToken cancellationToken);

    /// <summary>The committed value, in the form in which the subscription delivers it.</summary>
    Task<string?> ReadAsync(string key, CancellationToken cancellationToken);
}
