using System.Buffers;
using System.Security.Cryptography;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>
/// Encodes and decodes the frames of one connection. Until authentication completes, it records all bytes in both directions,
/// because the signatures cover them. The size of these transcripts is limited.
/// </summary>
internal sealed class FrameChannel : IDisposable
{
    // A real handshake has about ten frames of a few KiB.
    private const int TranscriptLimit = 256 * 1024;

    private readonly FrameDecoder _decoder = new(FrameLimits.Handshake);
    private readonly FrameEncoder _encoder = new();
    private WireWriter? _received = new();
    private WireWriter? _written = new();
    private FrameCipher? _readCipher;
    private FrameCipher? _writeCipher;
    private byte[] _expectedSignature = [];

    public int Needed => _decoder.Needed;

    public void WriteBanner(IBufferWriter<byte> output)
    {
        var writer = new WireWriter(capacity: Banner.Size);
        Banner.Ours.Write(writer);
        Record(_written, writer.Written.Length, writer.Written);
        output.Write(writer.Written);
    }

    public bool TryReadBanner(ref ReadOnlySequence<byte> input, out Banner? banner)
    {
        var before = input;
        var read = Banner.TryRead(ref input, out banner);
        RecordConsumed(before, input);
        return read;
    }

    public bool TryRead(ref ReadOnlySequence<byte> input, out Frame frame)
    {
        var before = input;
        var read = _decoder.TryRead(ref input, out frame);
        RecordConsumed(before, input);
        return read;
    }

    public void Write<T>(IBufferWriter<byte> output, T payload)
        where T : IFramePayload<T> =>
        Write(output, payload.ToFrame());

    public void Write(IBufferWriter<byte> output, in Frame frame)
    {
        if (_written is null)
        {
            _encoder.Write(output, frame);
            return;
        }

        var writer = new WireWriter();
        _encoder.Write(writer, frame);
        Record(_written, writer.Length, writer.Written);
        output.Write(writer.Written);
    }

    /// <summary>
    /// Completes authentication: enables encryption in secure mode, and writes the signature over the bytes received so far.
    /// </summary>
    public void Protect(IBufferWriter<byte> output, AuthResult auth, bool isServer)
    {
        var signature = SessionSignature.Compute(auth.SessionKey, _received!.Written);
        _expectedSignature = SessionSignature.Compute(auth.SessionKey, _written!.Written);
        _received = null;
        _written = null;
        if (auth.Mode == ConnectionMode.Secure)
        {
            _writeCipher = isServer ? auth.Secret.CreateServerCipher() : auth.Secret.CreateClientCipher();
            _readCipher = isServer ? auth.Secret.CreateClientCipher() : auth.Secret.CreateServerCipher();
            _encoder.UseCipher(_writeCipher);
            _decoder.UseCipher(_readCipher);
        }

        _encoder.Write(output, new AuthSignature(signature).ToFrame());
    }

    /// <summary>Verifies the peer's signature over the bytes that this side sent.</summary>
    public bool Verify(AuthSignature signature) => CryptographicOperations.FixedTimeEquals(_expectedSignature, signature.Signature);

    /// <summary>Raises the frame size limits once the handshake is complete.</summary>
    public void AllowMessages(FrameLimits limits) => _decoder.UseLimits(limits);

    public void Dispose()
    {
        _readCipher?.Dispose();
        _writeCipher?.Dispose();
    }

    private void RecordConsumed(ReadOnlySequence<byte> before, ReadOnlySequence<byte> after)
    {
        if (_received is not null)
        {
            var consumed = (int)(before.Length - after.Length);
            foreach (var piece in before.Slice(0, consumed))
            {
                Record(_received, consumed, piece.Span);
            }
        }
    }

    private static void Record(WireWriter? transcript, int coming, ReadOnlySpan<byte> bytes)
    {
        if (transcript is null)
        {
            return;
        }

        if (transcript.Length + coming > TranscriptLimit)
        {
            throw new WireFormatException("the peer sent too much data before authenticating", transcript.Length);
        }

        transcript.WriteBytes(bytes);
    }
}
