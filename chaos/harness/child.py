"""Starts processes that end with chaos/run, the runner, even if it is killed. The kernel ends them: setpriv sets the
parent death signal. The kernel also sends that signal when only the thread that started the process ends. So the runner
starts all processes from one thread."""
import asyncio
import contextlib
import os
import signal

from shared.polling import poll_async
from shared.processes import Failed as Failed, state, tied_to_parent


async def begin(argv, env, **options):
    """Starts a process in a session of its own. If the caller is cancelled meanwhile, this waits until the process has
    started, and ends it. asyncio alone would wait forever for a process whose start was cancelled."""
    starting = asyncio.ensure_future(asyncio.create_subprocess_exec(
        *map(str, argv), env={**os.environ, **(env or {})}, start_new_session=True, **options))
    try:
        return await asyncio.shield(starting)
    except asyncio.CancelledError:
        await end(await starting)
        raise


async def end(process):
    """Ends the process and all its children."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    await process.wait()


async def spawn(argv, env=None, **options):
    options.setdefault("stdin", asyncio.subprocess.DEVNULL)
    return await begin(tied_to_parent(argv), env, **options)


class Broken(RuntimeError):
    """A tool of the run failed, so the run says nothing about the library."""


async def output(argv, env=None, timeout=60):
    """Runs a command to its end and returns its output. If the command fails, raises Failed with its last line. If the
    run is stopped meanwhile, the command and its children end."""
    try:
        process = await begin(argv, env, stdin=asyncio.subprocess.DEVNULL, stdout=asyncio.subprocess.PIPE,
                              stderr=asyncio.subprocess.PIPE)
    except OSError as error:
        raise Failed(f"{argv[0]} cannot be run: {error.strerror}") from None
    try:
        out, err = await asyncio.wait_for(process.communicate(), timeout)
    except asyncio.TimeoutError:
        raise Failed(f"{' '.join(map(str, argv[:4]))} ... did not end within {timeout} s") from None
    finally:
        if process.returncode is None:
            await end(process)
    if process.returncode != 0:
        said = (err.decode(errors="replace").strip() or out.decode(errors="replace").strip()).splitlines()
        raise Failed(f"{' '.join(map(str, argv[:6]))} failed: {said[-1] if said else process.returncode}")
    return out.decode(errors="replace")


async def wait_state(pid, wanted):
    """Waits until the process is in the wanted state, given as the kernel's letter. Stopping a process (T) may take a
    moment."""
    await poll_async(lambda: state(pid) == wanted, 2, interval=0.02)
    return state(pid)


class Program:
    """A process that reaches the nodes through a listener of the proxies, and that faults can kill or stop."""

    def __init__(self, name, listener, argv, directory):
        self.id, self.listener, self.argv, self.env = name, listener, argv, {}
        self._output = directory / "output" / f"{self.id}.txt"
        self._process = None

    async def start(self):
        self._output.parent.mkdir(exist_ok=True)
        with open(self._output, "ab") as out:
            self._process = await spawn(self.argv, self.env, stdin=asyncio.subprocess.PIPE, stdout=out, stderr=out)

    @property
    def code(self):
        return self._process.returncode

    def said(self):
        lines = self._output.read_text(errors="replace").strip().splitlines()
        return lines[-1] if lines else "nothing"

    async def kill(self):
        self._process.kill()
        return await self._process.wait()

    async def wait(self) -> None:
        await self._process.wait()

    async def terminate(self) -> None:
        if self.code is None:
            self._process.terminate()
        await self._process.wait()

    def freeze(self):
        os.kill(self._process.pid, signal.SIGSTOP)

    def thaw(self):
        os.kill(self._process.pid, signal.SIGCONT)

    async def wait_state(self, wanted):
        return await wait_state(self._process.pid, wanted)


async def until_told(work):
    """Awaits `work`. Ctrl-C, SIGTERM and SIGHUP cancel it, so that `work` can clean up."""
    task = asyncio.current_task()
    for what in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        asyncio.get_running_loop().add_signal_handler(what, task.cancel)
    return await work
