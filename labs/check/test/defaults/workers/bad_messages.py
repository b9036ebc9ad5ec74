from faststream import BaseMiddleware
from faststream.exceptions import RejectMessage


class RejectBadMessages(BaseMiddleware):
    async def consume_scope(self, call_next, message):
        try:
            return await call_next(message)
        except ValueError as error:  # The errors of decoding and of validation.
            raise RejectMessage from error
