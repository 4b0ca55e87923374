//! How servers read and write the messages of streams: as prost does, with buffers that fit.

use std::marker::PhantomData;

use bytes::Buf as _;
use prost::Message;
use tonic::Status;
use tonic::codec::{BufferSettings, Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};

use crate::decoded_size::check_decoded_size;

/// What the buffers of a call begin with. Nearly all messages are shorter; tonic's default is 8 KiB.
const BUFFER_BYTES: usize = 1024;
/// So much of a stream is encoded before it is sent.
const BATCH_BYTES: usize = 32 * 1024;

/// Writes responses `T` and reads requests `U`.
pub(crate) struct ServerCodec<T, U>(PhantomData<(T, U)>);

impl<T, U> Default for ServerCodec<T, U> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<T: Message + 'static, U: Message + Default + 'static> Codec for ServerCodec<T, U> {
    type Encode = T;
    type Decode = U;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self::default()
    }

    fn decoder(&mut self) -> Self {
        Self::default()
    }
}

impl<T, U: Message + Default> Decoder for ServerCodec<T, U> {
    type Item = U;
    type Error = Status;

    fn decode(&mut self, message: &mut DecodeBuf<'_>) -> Result<Option<U>, Status> {
        // The buffer has the whole message in one piece.
        check_decoded_size::<U>(message.chunk())?;
        U::decode(message).map(Some).map_err(|error| Status::internal(error.to_string()))
    }

    fn buffer_settings(&self) -> BufferSettings {
        BufferSettings::new(BUFFER_BYTES, BATCH_BYTES)
    }
}

impl<T: Message, U> Encoder for ServerCodec<T, U> {
    type Item = T;
    type Error = Status;

    /// Makes room first: a buffer that grows by the field after a seat map would copy all of that once more.
    fn encode(&mut self, response: T, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.reserve(response.encoded_len());
        response.encode(buffer).map_err(|error| Status::internal(error.to_string()))
    }

    fn buffer_settings(&self) -> BufferSettings {
        BufferSettings::new(BUFFER_BYTES, BATCH_BYTES)
    }
}
