using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// What the command handlers, message handlers and timers that change the OSD map can use. It has no committed map, because a decision
/// from that map would contradict the changes that are already pending.
/// </summary>
internal sealed class OsdMapWriter
{
    private readonly OsdMapService _service;

    public OsdMapWriter(OsdMapService service, OsdMetadataStore metadata, PurgedSnaps purgedSnaps)
    {
        _service = service;
        Metadata = metadata;
        Snapshots = new SnapshotLifecycle(this, purgedSnaps);
    }

    public MonitorContext Context => _service.Context;

    public OsdMapOptions Options => _service.Options;

    public bool IsWriteable => _service.IsWriteable && _service.LastCommitted > 0;

    public PendingOsdMap Pending => _service.Pending;

    public PgCreations PendingCreations => _service.PendingCreations;

    public OsdMetadataStore Metadata { get; }

    public SnapshotLifecycle Snapshots { get; }

    public BlocklistExtensions BlocklistExtensions => _service.BlocklistExtensions;

    public IOsdKeys? Keys => _service.Keys;

    public bool AcceptsInvalidUpmaps => _service.AcceptsInvalidUpmaps;

    public PgMapDigest? Digest() => _service.Digest();

    public PoolContents ContentsOf(long pool) => _service.ContentsOf(pool);

    public bool IsUsedByFilesystem(long pool) => _service.FilesystemUses?.Invoke(pool) == true;

    public void ProposeImmediately() => _service.Propose(immediately: true);
}
