using MgrPlatform.Linux;

namespace MgrPlatform.Cli.Dev;

/// <summary>
/// The keys that are pressed at the prompt, including Ctrl-C. As a signal, Ctrl-C would reach the whole foreground job, and would kill
/// a running compiler. The terminal can only turn off all signal keys together, so this class sends the other signals itself.
/// </summary>
internal sealed class TerminalKeys : IDisposable
{
    private const int MaxTypedAhead = 1 << 20;
    private const char CtrlC = '\u0003';
    private const char CtrlZ = '\u001a';
    private const char CtrlBackslash = '\u001c';

    private readonly Queue<ConsoleKeyInfo> _typedAhead = new();
    private volatile bool _isCapturing;

    public static bool IsInterrupt(ConsoleKeyInfo key) => key.KeyChar == CtrlC;

    /// <summary>Makes Ctrl-C a key. The process must be in the foreground.</summary>
    public void Capture()
    {
        if (!_isCapturing)
        {
            Console.TreatControlCAsInput = true;
            _isCapturing = true;
        }
    }

    /// <summary>Blocks until a key is pressed.</summary>
    public ConsoleKeyInfo Read()
    {
        while (_typedAhead.Count == 0)
        {
            Receive();
        }

        return _typedAhead.Dequeue();
    }

    /// <summary>Whether more text has arrived already, as it does in a paste.</summary>
    public bool HasMoreText()
    {
        ReceiveAvailable();
        return _typedAhead.Any(static key => key.Key != ConsoleKey.Tab);
    }

    /// <summary>Whether Ctrl-C was pressed. As in a shell, it discards what was typed before it.</summary>
    public bool TakeInterrupt()
    {
        ReceiveAvailable();
        var isInterrupted = _typedAhead.Any(IsInterrupt);
        while (isInterrupted && !IsInterrupt(_typedAhead.Dequeue()))
        {
            // Discarded.
        }

        return isInterrupted;
    }

    /// <summary>Makes Ctrl-C a signal again, so that it can end a slow shutdown.</summary>
    public void Dispose()
    {
        try
        {
            if (_isCapturing && !JobControl.IsInBackground)
            {
                Console.TreatControlCAsInput = false;
            }
        }
        catch (Exception error) when (error is IOException or System.ComponentModel.Win32Exception)
        {
            // The terminal was closed.
        }
    }

    private void ReceiveAvailable()
    {
        try
        {
            while (_typedAhead.Count < MaxTypedAhead && !JobControl.IsInBackground && Console.KeyAvailable)
            {
                Receive();
            }
        }
        catch (IOException)
        {
            // The process has moved to the background, or the terminal was closed.
        }
    }

    private void Receive()
    {
        var key = Console.ReadKey(intercept: true);
        switch (key.KeyChar)
        {
            case CtrlZ:
                JobControl.SuspendJob();
                break;
            case CtrlBackslash:
                JobControl.QuitJob();
                break;
            default:
                _typedAhead.Enqueue(key);
                break;
        }
    }
}
